package io.sandrift.server.store.dispatch;

import java.time.Duration;

/**
 * Tells whether the page cache is cold, and picks the reads that go through it all the same. These
 * samples fill the cache, and show when it becomes useful again. Reads no clock. Safe for all
 * threads; a lost update costs only time.
 *
 * <p>A sample costs several times as much as a direct read. So the share of the samples follows the
 * share of their hits: it stays small for data that are much larger than the memory, and grows
 * faster and faster while data that fit are being cached.
 */
public final class CacheSampler {
  /** The cache counts as cold if at most {@link #FEW_HITS} of so many reads found their data. */
  public static final int WINDOW = 256;

  private static final int FEW_HITS = WINDOW / 8;

  /** At most one of so many reads is a sample. */
  private static final int MIN_SPACING = 16;

  /** Samples that are this far apart cost too little to count, so a quiet disk takes more. */
  private static final long CHEAP_NANOS = Duration.ofMillis(8).toNanos();

  private volatile boolean isCold;
  private int tried;
  private int hits;
  private int spacing = WINDOW;
  private int sinceSample;
  private long sampledAtNanos;

  /** Learns whether a read found its data in the cache. */
  void tried(boolean isHit) {
    hits += isHit ? 1 : 0;
    if (++tried >= WINDOW || hits > FEW_HITS) {
      isCold = hits <= FEW_HITS;
      spacing = WINDOW / Math.max(1, hits);
      tried = 0;
      hits = 0;
    }
  }

  boolean isCold() {
    return isCold;
  }

  /** Whether the next read of a cold cache is to go through it. */
  boolean picksNext(long nowNanos) {
    if (++sinceSample < MIN_SPACING
        || (sinceSample < spacing && nowNanos - sampledAtNanos < CHEAP_NANOS)) {
      return false;
    }
    sinceSample = 0;
    sampledAtNanos = nowNanos;
    return true;
  }
}
