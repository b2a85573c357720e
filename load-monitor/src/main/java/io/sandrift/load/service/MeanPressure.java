package io.sandrift.load.service;

/**
 * Computes the combined load of several server instances. It is the mean of their pressures
 * (normalised loads, where 1 is saturated), each weighted with the instance's knee (its capacity in
 * commands in flight). An instance with ten times the capacity counts ten times as much. Used by
 * one thread.
 */
public final class MeanPressure {

  private double weighted;
  private double weights;

  /** Adds an instance. */
  public void add(double pressure, double knee) {
    double weight = Math.max(1, knee);
    weighted += weight * pressure;
    weights += weight;
  }

  /** Returns the mean, or 0 if no instance was added. */
  public double value() {
    return weights == 0 ? 0 : weighted / weights;
  }
}
