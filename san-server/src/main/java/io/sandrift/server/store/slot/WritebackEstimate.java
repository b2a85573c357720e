package io.sandrift.server.store.slot;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;

/**
 * Estimates how many disk requests it will take to write back the dirty pages of each region of a
 * file. Safe for all threads.
 *
 * <p>A region is <em>hot</em> while it gets more than about 2 MiB a second. Writing it back then
 * would be wasted, and would scatter new blocks over the disk that are about to get neighbours.
 */
public final class WritebackEstimate {
  static final int REGION_BYTES = 16 << 20;
  static final int REGIONS = (int) (FileLayer.FILE_BYTES / REGION_BYTES);

  private static final int BLOCK_BYTES = 4096;
  private static final int BLOCKS = REGION_BYTES / BLOCK_BYTES;

  /** A disk writes about so much in the time of one more request. */
  private static final int REQUEST_BYTES = 16 << 10;

  /** More writes than this only close the gaps between the others. */
  private static final int MAX_REQUESTS = REGION_BYTES / REQUEST_BYTES;

  /** The heat counts written blocks, and halves in this time. */
  static final long HALF_LIFE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int HOT = 128;

  // A state has the heat in its upper half, and the requests in the lower.
  private static final int HEAT_SHIFT = 16;
  private static final int REQUESTS = (1 << HEAT_SHIFT) - 1;

  private final ExtentFile file;
  private final IntConsumer backlog;
  private final AtomicIntegerArray states = new AtomicIntegerArray(REGIONS);
  private final AtomicInteger requests = new AtomicInteger();

  /**
   * @param backlog is told by how much the requests change
   */
  WritebackEstimate(ExtentFile file, IntConsumer backlog) {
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
      int heat = Math.min(BLOCKS, heatOf(before) + (length + BLOCK_BYTES - 1) / BLOCK_BYTES);
      after =
          (heat << HEAT_SHIFT) + Math.min(MAX_REQUESTS, (before & REQUESTS) + requestsFor(length));
    } while (after != before && !states.compareAndSet(region, before, after));
    count((after & REQUESTS) - (before & REQUESTS));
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
    return heatOf(states.get(region)) >= HOT;
  }

  /** To be called once in each half-life. */
  void cool() {
    for (int region = 0; region < REGIONS && !isClean(); region++) {
      if (states.get(region) > REQUESTS) {
        states.updateAndGet(
            region, state -> ((heatOf(state) / 2) << HEAT_SHIFT) + (state & REQUESTS));
      }
    }
  }

  /** Returns a region's requests, and counts it as clean. */
  int take(int region) {
    int taken =
        (states.get(region) & REQUESTS) == 0
            ? 0
            : states.getAndUpdate(region, state -> state & ~REQUESTS) & REQUESTS;
    count(-taken);
    return taken;
  }

  private void count(int change) {
    if (change != 0) {
      requests.addAndGet(change);
      backlog.accept(change);
    }
  }

  private static int heatOf(int state) {
    return state >> HEAT_SHIFT;
  }
}
