package io.sandrift.volume.api.monitoring;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The load of the last minutes: one point a second, the oldest first. */
@AnswerOf("GET /v1/load/history")
public record LoadHistoryView(List<Point> points) {

  /**
   * The cluster's load at one time.
   *
   * @param servers those that were alive, by id; empty in a large cluster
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
