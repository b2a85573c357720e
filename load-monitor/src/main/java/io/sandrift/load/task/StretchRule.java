package io.sandrift.load.task;

import java.time.Duration;

/**
 * Computes the factor by which a server lengthens its timeouts, from the time that its threads wait
 * for a processor. A thread that waits for 90 % of the time gets a tenth of its work done, so its
 * queue is answered late although nothing has failed. The factor corresponds to the local health
 * multiplier of Lifeguard, an extension of the SWIM failure detector, but is based on the kernel's
 * scheduling figures. It does no I/O, and is used by one thread.
 */
final class StretchRule {
  /** Threads of a server that is merely busy wait less, and its timeouts stay as they are. */
  private static final double TOLERATED_SHARE = 0.5;

  /** The factor halves in this time, since queues outlast the CPU shortage that has filled them. */
  private static final Duration HALF_LIFE = Duration.ofSeconds(2);

  /** One short wait must not count as much as a lasting one. */
  private static final Duration SMOOTHING = Duration.ofMillis(400);

  private double share;
  private double stretch = 1;

  /**
   * Ends an interval, and returns the factor, from 1 to {@link StretchLevels#MAX}.
   *
   * @param waitedNanos the longest total wait of any one thread
   * @param stolenShare how much of the remaining time a hypervisor took; see {@link StealTime}
   */
  int next(long intervalNanos, long waitedNanos, double stolenShare) {
    double interval = (double) Math.max(1, intervalNanos);
    double weight = 1 - Math.exp(-interval / (double) SMOOTHING.toNanos());
    double lost = waitedNanos + stolenShare * Math.max(0, interval - waitedNanos);
    // The kernel counts a wait when it ends, so one interval may get more than its length.
    share = Math.min(1, share + weight * (lost / interval - share));
    double wanted = share <= TOLERATED_SHARE ? 1 : 1 / Math.max(1 - share, 0.01) - 1;
    double faded = stretch * Math.pow(0.5, interval / (double) HALF_LIFE.toNanos());
    stretch = Math.min(StretchLevels.MAX, Math.max(1, Math.max(wanted, faded)));
    return (int) Math.round(stretch);
  }
}
