package io.sandrift.server.store.space;

import io.sandrift.server.store.checksum.BlockChecksum;

/**
 * Tracks the disk space that one volume takes in a store, and keeps the store's total up to date.
 * Safe for all threads.
 */
public final class VolumeSpace {

  /** A block's checksum takes this part of its size, also if the block is a hole. */
  private static final int BYTES_PER_CHECKSUM_BYTE = BlockChecksum.BLOCK_BYTES / Long.BYTES;

  /** Checksums count only as far as they exceed this part of the data, as a thin volume's do. */
  private static final int NEGLIGIBLE = 64;

  private final StoreSpace store;

  // Guarded by this.
  private long slotBytes;
  private long writtenBytes;
  private long uncountedSlotBytes;
  private double uncountedFill = 1;
  private long usedBytes;
  private boolean isDeleted;

  public VolumeSpace(StoreSpace store, long slotBytes) {
    this.store = store;
    this.slotBytes = slotBytes;
    this.uncountedSlotBytes = slotBytes;
    update();
  }

  /** The size of all its slots. */
  public synchronized long slotBytes() {
    return slotBytes;
  }

  /** What they take of the disk. It is 0 only without slots, however wrong the count is. */
  public synchronized long usedBytes() {
    return usedBytes;
  }

  public synchronized long writtenBytes() {
    return writtenBytes + (long) (uncountedSlotBytes * uncountedFill);
  }

  /** Whether no part of it is an estimate. */
  public synchronized boolean isCounted() {
    return uncountedSlotBytes == 0;
  }

  /** Says at the start that so much is written. */
  synchronized void setExact(long bytes) {
    writtenBytes = bytes;
    uncountedSlotBytes = 0;
    update();
  }

  /** Says at the start which part of the slots is likely to be written. */
  synchronized void estimate(double fill) {
    uncountedFill = fill;
    update();
  }

  /** Replaces the estimate for a slot. */
  public synchronized void count(int ofSlotBytes, int written) {
    uncountedSlotBytes -= ofSlotBytes;
    writtenBytes += written;
    update();
  }

  public void add(int moreSlotBytes, int moreWritten) {
    if (moreSlotBytes != 0 || moreWritten != 0) {
      synchronized (this) {
        slotBytes += moreSlotBytes;
        writtenBytes += moreWritten;
        update();
      }
    }
  }

  public synchronized void delete() {
    isDeleted = true;
    update();
  }

  private void update() {
    slotBytes = isDeleted ? 0 : slotBytes;
    long data = writtenBytes();
    long sums = Math.max(0, slotBytes / BYTES_PER_CHECKSUM_BYTE - data / NEGLIGIBLE);
    long used = Math.min(slotBytes, Math.max(BlockChecksum.BLOCK_BYTES, data + sums));
    store.countUsed(used - usedBytes);
    usedBytes = used;
  }
}
