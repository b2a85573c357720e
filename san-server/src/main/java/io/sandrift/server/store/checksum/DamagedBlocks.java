package io.sandrift.server.store.checksum;

import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A set of blocks of one extent file. Each file has one set for its damaged blocks, and one for its
 * unverified blocks. Safe for all threads.
 */
public final class DamagedBlocks {

  private static final int BLOCKS_PER_REGION =
      StaleChecksumMap.REGION_BYTES / BlockChecksum.BLOCK_BYTES;

  /** By region, since an ageing disk may have a bad block in every file. Guarded by this. */
  private final NavigableMap<Integer, BitSet> blocks = new TreeMap<>();

  /** Guarded by this. */
  private long changes;

  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong total;

  DamagedBlocks() {
    this(new AtomicLong());
  }

  /**
   * @param total counts the blocks of this set together with those of other files
   */
  DamagedBlocks(AtomicLong total) {
    this.total = total;
  }

  /** Returns whether the state has changed. */
  synchronized boolean set(int block, boolean isDamaged) {
    if (isAnyIn(block, 1) == isDamaged) {
      return false;
    }
    BitSet region = blocks.computeIfAbsent(block / BLOCKS_PER_REGION, none -> new BitSet());
    region.set(block % BLOCKS_PER_REGION, isDamaged);
    if (region.isEmpty()) {
      blocks.remove(block / BLOCKS_PER_REGION);
    }
    changes++;
    addToCount(isDamaged ? 1 : -1);
    return true;
  }

  /** Adds blocks of a region that has none yet, each counted from the region's start. */
  synchronized void addRegion(int region, BitSet found) {
    if (!found.isEmpty()) {
      blocks.put(region, found);
      changes++;
      addToCount(found.cardinality());
    }
  }

  private void addToCount(int added) {
    total.addAndGet(added);
    count.addAndGet(added);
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
      for (Map.Entry<Integer, BitSet> region :
          blocks.tailMap(first / BLOCKS_PER_REGION).entrySet()) {
        int start = region.getKey() * BLOCKS_PER_REGION;
        int found = region.getValue().nextSetBit(Math.max(0, first - start));
        if (found >= 0) {
          return start + found < first + length;
        }
      }
      return false;
    }
  }

  public synchronized long changes() {
    return changes;
  }

  synchronized BitSet regions() {
    BitSet regions = new BitSet();
    blocks.keySet().forEach(regions::set);
    return regions;
  }
}
