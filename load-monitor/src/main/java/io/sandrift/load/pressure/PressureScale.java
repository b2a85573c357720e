package io.sandrift.load.pressure;

import java.time.Duration;

/**
 * The thresholds at which a server's resources count as saturated when its pressure (its normalised
 * load) is computed. They cover the resources whose limits are not learned from measurements.
 * docs/explanations/load.md lists the defaults.
 *
 * @param latencyRatio the ratio of the 99th percentile to its unloaded value at which latency
 *     counts as saturated; above 1
 * @param depthShare the share of the knee (the queue depth above which latency climbs) from which
 *     latency counts in full; below it, a single slow command means little; above 0
 * @param dirtyBytes unflushed bytes that count as saturated; above 0
 * @param flushTime mean time of a flush that counts as saturated; above 0
 * @param cpuGuard the processor utilisation from which processors count at all; 0 to below 1
 */
public record PressureScale(
    double latencyRatio, double depthShare, long dirtyBytes, Duration flushTime, double cpuGuard) {

  public static final PressureScale DEFAULT =
      new PressureScale(100, 0.25, 4L << 30, Duration.ofSeconds(2), 0.85);

  public PressureScale {
    if (latencyRatio <= 1
        || depthShare <= 0
        || dirtyBytes <= 0
        || flushTime.isNegative()
        || flushTime.isZero()
        || cpuGuard < 0
        || cpuGuard >= 1) {
      throw new IllegalArgumentException(
          "a pressure scale has a latency ratio above 1, limits above 0 and a guard below 1");
    }
  }
}
