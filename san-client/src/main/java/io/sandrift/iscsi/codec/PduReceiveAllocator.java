package io.sandrift.iscsi.codec;

/**
 * The Netty receive buffer allocator of an iSCSI connection. It makes the socket receive directly
 * into the buffers that the connection's {@link PduDecoder} parses ({@link ReceiveBuffers}), and
 * chooses the size of new buffers. Each connection has its own instance.
 */
public final class PduReceiveAllocator extends ReceiveAllocator {

  private volatile int batchBytes;
  private volatile boolean isFixed;

  /**
   * @param batchBytes the largest size of a fresh buffer
   */
  public PduReceiveAllocator(PduDecoder decoder, int batchBytes) {
    super(decoder.buffers());
    this.batchBytes = batchBytes;
  }

  /** Sets the size of fresh buffers, from the next read on. */
  public void setBatchBytes(int batchBytes) {
    this.batchBytes = batchBytes;
    isFixed = true;
  }

  @Override
  protected int freshBytes(ReceiveBuffers of) {
    return isFixed ? batchBytes : of.freshBytes(batchBytes);
  }
}
