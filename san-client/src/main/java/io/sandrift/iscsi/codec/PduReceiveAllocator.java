package io.sandrift.iscsi.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * Has a socket receive into the {@link ReceiveBuffers} of its {@link PduDecoder}. One object serves
 * one connection.
 */
public final class PduReceiveAllocator extends DefaultMaxMessagesRecvByteBufAllocator {

  private final ReceiveBuffers buffers;
  private volatile int batchBytes;
  private volatile boolean isFixed;

  /**
   * @param batchBytes the largest size of a fresh buffer
   */
  public PduReceiveAllocator(PduDecoder decoder, int batchBytes) {
    this.buffers = decoder.buffers();
    this.batchBytes = batchBytes;
  }

  /** Has fresh buffers be of this very size from the next read on. */
  public void setBatchBytes(int batchBytes) {
    this.batchBytes = batchBytes;
    isFixed = true;
  }

  @Override
  @SuppressWarnings(
      "deprecation") // RecvByteBufAllocator.newHandle returns its deprecated base type
  public Handle newHandle() {
    return new PduHandle();
  }

  private final class PduHandle extends MaxMessageHandle {

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      return buffers.next(allocator, guess());
    }

    @Override
    public void lastBytesRead(int bytes) {
      super.lastBytesRead(bytes);
      buffers.received(bytes, attemptedBytesRead());
    }

    @Override
    public int guess() {
      return isFixed ? batchBytes : buffers.freshBytes(batchBytes);
    }
  }
}
