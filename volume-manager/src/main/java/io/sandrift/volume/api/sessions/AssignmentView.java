package io.sandrift.volume.api.sessions;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A decision that gave a session to a server, or a role in their distribution.
 *
 * @param numbers the figures on which the policy decided
 */
public record AssignmentView(
    Instant at,
    String kind,
    String session,
    String client,
    String volume,
    String serviceClass,
    String from,
    String to,
    String policy,
    String by,
    String reason,
    String trace,
    Map<String, Double> numbers,
    @Nullable Expected expected,
    @Nullable Gain gain) {

  /** The forecast for a move off a full link. */
  public record Expected(double linkBefore, double linkAfter, double shareToCopy) {}

  /** How a session was served before and after its move. */
  public record Gain(boolean hurt, Service before, Service after) {}

  /** How well a session is served. */
  public record Service(
      long operationsPerSecond, long bytesPerSecond, double latencyMillis, double failedShare) {}
}
