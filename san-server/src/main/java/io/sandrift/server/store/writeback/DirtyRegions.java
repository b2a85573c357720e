package io.sandrift.server.store.writeback;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;

/**
 * An estimate of the disk requests that each region of a file still needs. Safe for all threads.
 *
 * <p>A region is <em>hot</em> when it has been written all over and is still being written. Writing
 * it back would be wasted.
 */
public final class DirtyRegions {
  static final int REGION_BYTES = 16 << 20;
  static final int REGIONS = (int) (FileLayer.FILE_BYTES / REGION_BYTES);

  private static final int BLOCK_BYTES = 4096;
  private static final int BLOCKS = REGION_BYTES / BLOCK_BYTES;

  /** A disk writes about so much in the time of one more request. */
  private static final int REQUEST_BYTES = 16 << 10;

  /** More writes than this only close the gaps between the others. */
  private static final int MAX_REQUESTS = REGION_BYTES / REQUEST_BYTES;

  // A state has three fields: heat, blocks written, requests.
  private static final int FIELD_BITS = 13;
  private static final int FIELD = (1 << FIELD_BITS) - 1;
  private static final int HEAT = 1 << (2 * FIELD_BITS);

  private final ExtentFile file;
  private final IntConsumer backlog;
  private final AtomicIntegerArray states = new AtomicIntegerArray(REGIONS);
  private final AtomicInteger requests = new AtomicInteger();

  /**
   * @param backlog is told by how much the requests change
   */
  DirtyRegions(ExtentFile file, IntConsumer backlog) {
    this.file = file;
    this.backlog = backlog;
  }

  /** Called after a write. */
  public void wrote(long position, int length) {
    int region = (int) (position / REGION_BYTES);
    int before;
    int after;
    do {
      before = states.get(region);
      int blocks = Math.min(BLOCKS, blocksOf(before) + (length + BLOCK_BYTES - 1) / BLOCK_BYTES);
      after =
          2 * HEAT
              + (blocks << FIELD_BITS)
              + Math.min(MAX_REQUESTS, (before & FIELD) + requestsFor(length));
    } while (after != before && !states.compareAndSet(region, before, after));
    count((after & FIELD) - (before & FIELD));
  }

  /** Called before a sync of the whole file. */
  public void clear() {
    for (int region = 0; region < REGIONS && !isClean(); region++) {
      take(region);
    }
  }

  static int requestsFor(int lengthBytes) {
    return Math.max(1, lengthBytes / REQUEST_BYTES);
  }

  ExtentFile file() {
    return file;
  }

  boolean isClean() {
    return requests.get() == 0;
  }

  boolean isHot(int region) {
    int state = states.get(region);
    return state >= HEAT && blocksOf(state) == BLOCKS;
  }

  /** No region stays hot over two of these calls without a write. */
  void cool() {
    for (int region = 0; region < REGIONS && !isClean(); region++) {
      if (states.get(region) >= HEAT) {
        states.updateAndGet(region, state -> state >= HEAT ? state - HEAT : state);
      }
    }
  }

  /** Returns a region's requests, and counts it as clean. */
  int take(int region) {
    int taken = states.get(region) == 0 ? 0 : states.getAndSet(region, 0) & FIELD;
    count(-taken);
    return taken;
  }

  private void count(int change) {
    if (change != 0) {
      requests.addAndGet(change);
      backlog.accept(change);
    }
  }

  private static int blocksOf(int state) {
    return (state >> FIELD_BITS) & FIELD;
  }
}
