package io.sandrift.volume.api.sessions;

import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A decision that gave a session to a server, or a role in their distribution.
 *
 * @param trace what all servers' log lines about it have in common; empty if nothing does
 * @param numbers the figures on which the policy decided
 * @param expected what a move off a full link was expected to gain; absent for other decisions
 * @param gain what a moved session got; added about ten seconds after the move, unless the session
 *     is idle
 */
public record AssignmentView(
    Instant at,
    @Schema(values = {"allocation", "move", "move-failed", "intake", "master"}) String kind,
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

  /**
   * The forecast for a move off a full link.
   *
   * @param linkBefore what sessions asked of the old server's link, as a share of its speed; may
   *     exceed 1
   * @param linkAfter the forecast for the busiest link that the move changes, once the data have
   *     followed
   * @param shareToCopy the share of the volume that had to be copied to the new server for that, 0
   *     to 1
   */
  public record Expected(double linkBefore, double linkAfter, double shareToCopy) {}

  /** How a session was served before and after its move. */
  public record Gain(boolean hurt, Service before, Service after) {}

  /**
   * How well a session is served.
   *
   * @param operationsPerSecond commands that succeed
   * @param latencyMillis in the server and on the link
   */
  public record Service(
      long operationsPerSecond, long bytesPerSecond, double latencyMillis, double failedShare) {}
}
