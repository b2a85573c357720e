package io.sandrift.server.store.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tells when an event loop gives its disks only logged writes, one at a time, and they are fast.
 * The loop then writes the records itself, which saves two thread switches each. A request that it
 * only forwards may wait for one such write. Pure; for that loop.
 */
public final class LoneWriterDetector {

  /** So many such writes in a row show a lone writer. */
  static final int STREAK = 8;

  /** One write in so many is still handed over, since only that shows writes waiting behind it. */
  static final int PROBE_EVERY = 64;

  static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private CompletableFuture<Long> lastWait = new CompletableFuture<>();
  private long ios;
  private long streak;

  /** Notes a read or write of a store. Each logged write counts as one. */
  public void noteIo() {
    ios++;
  }

  /**
   * Notes a logged write, and returns whether the loop may wait for its record.
   *
   * @param waitedNanos completes when the record is written
   */
  public boolean noteWrite(CompletableFuture<Long> waitedNanos) {
    boolean isAlone = ios <= 1 && lastWait.getNow(Long.MAX_VALUE) <= FAST_NANOS;
    streak = isAlone ? streak + 1 : 0;
    ios = 0;
    lastWait = waitedNanos;
    return streak >= STREAK && streak % PROBE_EVERY != 0;
  }
}
