package io.sandrift.server.store.health;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Tells whether a store's disk works, hangs or has failed. Leases, placement, alerts and readiness
 * all ask here. Safe for all threads, and never waits for the disk.
 */
public final class DiskHealth {

  /** A shorter stall must not cost any sessions or logins. */
  static final Duration LONG_HANG = Duration.ofMillis(800);

  private final DiskHangDetector watch = new DiskHangDetector();
  private final BooleanSupplier hasFailed;
  private final LongSupplier nanoTime;
  private final IntSupplier timeoutFactor;

  // Guarded by this.
  private boolean isHung;
  private long hungSinceNanos;

  /**
   * @param timeoutFactor the factor for timeouts while I/O waits for a processor rather than for
   *     the disk
   */
  public DiskHealth(BooleanSupplier hasFailed, LongSupplier nanoTime, IntSupplier timeoutFactor) {
    this.timeoutFactor = timeoutFactor;
    this.hasFailed = hasFailed;
    this.nanoTime = nanoTime;
  }

  /** Counts I/O in progress. A hang is noticed only in I/O that goes through it. */
  public DiskHangDetector watch() {
    return watch;
  }

  /** Whether the disk neither hangs nor has failed. */
  public boolean isWorking() {
    return !hasFailed() && !isHung();
  }

  /** Whether flushes fail, all recent I/O has failed, or the file system has shut down. */
  public boolean hasFailed() {
    return hasFailed.getAsBoolean();
  }

  /** Whether I/O is in progress, and none of it completes. */
  public synchronized boolean isHung() {
    long now = nanoTime.getAsLong();
    if (!isHung) {
      hungSinceNanos = now;
    }
    isHung = !watch.isMakingProgress(now, timeoutFactor.getAsInt());
    return isHung;
  }

  /** Whether a hang has lasted for {@link #LONG_HANG} since it was first noticed. */
  public synchronized boolean hasHungForLong() {
    return isHung() && nanoTime.getAsLong() - hungSinceNanos >= LONG_HANG.toNanos();
  }
}
