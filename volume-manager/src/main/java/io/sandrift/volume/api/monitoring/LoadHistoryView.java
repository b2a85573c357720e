package io.sandrift.volume.api.monitoring;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The load of the last minutes: one point a second, the oldest first. */
public record LoadHistoryView(List<Point> points) {

  /**
   * The cluster's load at one time.
   *
   * @param servers each server that was alive, by id; empty in a cluster of more than 64
   */
  public record Point(
      Instant at,
      double mean,
      double max,
      double imbalance,
      int sessions,
      Map<String, Server> servers) {}

  /**
   * One server's load at that time.
   *
   * @param parts what contributed to the pressure
   */
  public record Server(
      double pressure,
      double operationsPerSecond,
      long bytesPerSecond,
      Map<String, Double> parts) {}
}
