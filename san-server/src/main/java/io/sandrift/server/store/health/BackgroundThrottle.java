package io.sandrift.server.store.health;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Throttles the background work that frees space: it pauses that work while reads or writes use the
 * same disk, and lets it run at full speed on an idle disk. For one thread at a time.
 */
public final class BackgroundThrottle {

  /** A disk is busy for so long after a read or a write. */
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Shorter pauses are added up, since a thread can't sleep that briefly. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final DiskMeter meter;
  private long seenBytes;
  private long busyUntil = System.nanoTime();
  private long pauseNanos;

  public BackgroundThrottle(DiskMeter meter) {
    this.meter = meter;
  }

  public boolean isDiskBusy(long now) {
    DiskMeter.Totals totals = meter.totals();
    long bytes = totals.readBytes() + totals.writtenBytes();
    if (bytes != seenBytes) {
      seenBytes = bytes;
      busyUntil = now + BUSY_NANOS;
    }
    return busyUntil - now > 0;
  }

  /** To be called after each step, with no lock held. */
  public void pauseAfterStep(long began) {
    LockSupport.parkNanos(pauseAfter(began, System.nanoTime()));
  }

  /**
   * The pause after a step: twice the time of the work, so that hosts wait for one step at most.
   */
  long pauseAfter(long began, long now) {
    pauseNanos = isDiskBusy(now) ? pauseNanos + 2 * (now - began) : 0;
    if (pauseNanos < MIN_PAUSE_NANOS) {
      return 0;
    }
    long pause = Math.min(MAX_PAUSE_NANOS, pauseNanos);
    pauseNanos = 0;
    return pause;
  }
}
