package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.volume.lineage.View;

/**
 * The data of a read or write, with the view (volume, snapshot or clone) that they belong to. The
 * buffer is borrowed: to keep it beyond the call that delivered it, take a {@link #retainedSlice}.
 *
 * @param length 0 for {@link #zeros}
 */
record Payload(View view, ByteBuf buffer, int index, int length) implements Content {

  /** A payload of zeros that fills its range, and takes no space. */
  static Payload zeros(View view) {
    return of(view, Unpooled.EMPTY_BUFFER);
  }

  /** Wraps the readable bytes of a buffer. */
  static Payload of(View view, ByteBuf buffer) {
    return new Payload(view, buffer, buffer.readerIndex(), buffer.readableBytes());
  }

  boolean isZeros() {
    return length == 0;
  }

  @Override
  public boolean isEmpty() {
    return isZeros();
  }

  ByteBuf retainedSlice() {
    return buffer.retainedSlice(index, length);
  }

  /** A copy of the bytes. */
  byte[] toArray() {
    byte[] bytes = new byte[length];
    buffer.nioBuffer(index, length).get(bytes);
    return bytes;
  }
}
