package io.sandrift.server.store;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tells when the store serves only one client, which writes durably, one block at a time, to a fast
 * disk. Its flushes are then done on the calling event loop, which saves two thread switches each.
 * Pure. Safe for all threads; a lost update costs only time.
 */
final class SingleWriterDetector {
  /**
   * The number of consecutive fast flushes, with no other work between them, that shows a single
   * writer.
   */
  static final int PROOF = 8;

  /**
   * One flush in this many is still handed over, since only that reveals requests waiting behind
   * it.
   */
  static final int PROBE_EVERY = 256;

  static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private volatile @Nullable Object volume;
  private final AtomicLong streak = new AtomicLong();
  private volatile boolean hasWritten;

  boolean mayFlushInline(Object flushing) {
    long count = streak.get();
    return flushing.equals(volume) && count >= PROOF && count % PROBE_EVERY != 0;
  }

  /** Changes nothing while there is no streak, since every write comes here. */
  void wrote(Object writing) {
    if (streak.get() != 0) {
      if (hasWritten || !writing.equals(volume)) {
        disturb();
      }
      hasWritten = true;
    }
  }

  /** The store has other work. */
  void disturb() {
    if (streak.get() != 0) {
      streak.set(0);
    }
  }

  /** A sync has served this volume's flush and no other. */
  void flushed(Object flushing, long nanos) {
    hasWritten = false;
    if (nanos <= FAST_NANOS && flushing.equals(volume)) {
      streak.incrementAndGet();
    } else {
      disturb();
      volume = flushing;
    }
  }
}
