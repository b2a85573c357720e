package io.sandrift.server.monitoring.waits;

import java.util.Arrays;

/**
 * A moving average of a probe's readings. It averages the median of the last five, so it ignores a
 * spike of up to two windows.
 */
final class SmoothedReading {

  private static final double NEW_WEIGHT = 0.5;

  private final double[] last = new double[5];
  private int next;
  private double value;

  /** Takes a window's reading, and returns the average. */
  double after(double reading) {
    last[next] = reading;
    next = (next + 1) % last.length;
    double[] sorted = last.clone();
    Arrays.sort(sorted);
    value += NEW_WEIGHT * (sorted[sorted.length / 2] - value);
    return value;
  }
}
