package io.sandrift.server.store.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;

/** A pooled direct buffer for the length of a {@code try} block. */
public final class Scratch implements AutoCloseable {
  private final ByteBuf buffer;

  public Scratch(int length) {
    this.buffer = PooledByteBufAllocator.DEFAULT.directBuffer(length, length);
  }

  /** A new view of all of it. */
  public ByteBuffer bytes() {
    return buffer.nioBuffer(0, buffer.capacity());
  }

  @Override
  public void close() {
    buffer.release();
  }
}
