package io.sandrift.server.store.checksum;

import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;

/** The blocks of one extent file that are known to be unreadable. Safe for all threads. */
public final class DamagedBlocks {

  private static final int BLOCKS_PER_REGION =
      StaleChecksumMap.REGION_BYTES / BlockChecksum.BLOCK_BYTES;

  /** Guarded by this. */
  private final BitSet blocks = new BitSet();

  /** Guarded by this. */
  private long changes;

  private final AtomicInteger count = new AtomicInteger();

  /** Returns whether the state has changed. */
  synchronized boolean set(int block, boolean isDamaged) {
    if (blocks.get(block) == isDamaged) {
      return false;
    }
    blocks.set(block, isDamaged);
    changes++;
    count.addAndGet(isDamaged ? 1 : -1);
    return true;
  }

  /** Takes no lock. */
  public int count() {
    return count.get();
  }

  /** Takes no lock as long as there are none at all. */
  public boolean isAnyIn(int first, int length) {
    if (count() == 0) {
      return false;
    }
    synchronized (this) {
      return !blocks.get(first, first + length).isEmpty();
    }
  }

  public synchronized long changes() {
    return changes;
  }

  synchronized BitSet regions() {
    BitSet regions = new BitSet();
    for (int block = blocks.nextSetBit(0);
        block >= 0;
        block = blocks.nextSetBit(regions.length() * BLOCKS_PER_REGION)) {
      regions.set(block / BLOCKS_PER_REGION);
    }
    return regions;
  }
}
