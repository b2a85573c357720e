package io.sandrift.load.task;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Remembers when each factor for timeouts last applied. A request that was queued while a server
 * was short of processor time is still in that queue when the shortage ends. So a timeout uses the
 * largest factor since it began, and never the current one alone. Safe for all threads.
 */
public final class StretchHistory {

  /** A server that has recovered works off its queues within this time. */
  static final Duration MEMORY = Duration.ofSeconds(30);

  private static final long NEVER = Long.MIN_VALUE;

  /** Indexed by the factor. */
  private final AtomicLongArray appliedAt = new AtomicLongArray(StretchLevels.MAX + 1);

  public StretchHistory() {
    for (int stretch = 0; stretch < appliedAt.length(); stretch++) {
      appliedAt.set(stretch, NEVER);
    }
  }

  /** Notes the factor that applies now. All times are in nanoseconds of one clock. */
  public void note(int stretch, long now) {
    if (StretchLevels.isLagging(stretch)) {
      appliedAt.set(stretch, now);
    }
  }

  /** The largest factor that was noted since that time, and within {@link #MEMORY}; at least 1. */
  public int largestSince(long since, long now) {
    long period = Math.min(now - since, MEMORY.toNanos());
    for (int stretch = StretchLevels.MAX; stretch > 1; stretch--) {
      long at = appliedAt.get(stretch);
      if (at != NEVER && now - at <= period) {
        return stretch;
      }
    }
    return 1;
  }
}
