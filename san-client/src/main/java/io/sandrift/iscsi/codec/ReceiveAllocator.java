package io.sandrift.iscsi.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * The base class of Netty receive buffer allocators that make a socket receive into the buffers
 * that {@link ReceiveBuffers} manages, so that received data needn't be copied. A subclass chooses
 * the size of new buffers. Each connection has its own instance.
 */
public abstract class ReceiveAllocator extends DefaultMaxMessagesRecvByteBufAllocator {

  private final ReceiveBuffers buffers;

  protected ReceiveAllocator(ReceiveBuffers buffers) {
    this.buffers = buffers;
  }

  /** The length of the next fresh buffer. */
  protected abstract int freshBytes(ReceiveBuffers of);

  @Override
  @SuppressWarnings(
      "deprecation") // RecvByteBufAllocator.newHandle returns its deprecated base type
  public Handle newHandle() {
    return new MaxMessageHandle() {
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
        return freshBytes(buffers);
      }
    };
  }
}
