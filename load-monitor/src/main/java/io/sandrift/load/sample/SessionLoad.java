package io.sandrift.load.sample;

import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The load that one client session puts on the server that serves it.
 *
 * @param session its identity, the same wherever the session is served: twelve hexadecimal digits
 * @param client the session's owner, such as an initiator's name; sessions of one client are spread
 * @param service the session's type of service
 * @param since when the session arrived at its current server
 * @param operationsPerSecond completed commands
 * @param bytesPerSecond bytes read and written
 * @param queue the mean number of commands in flight
 * @param locality for each server, the share of the session's operations whose data are there, 0 to
 *     1; a missing server has 0
 * @param linkMillis the time that a command spends in sockets and on the link
 * @param failedShare the share of its commands that fail, 0 to 1
 * @param homeServer the server on the host's machine, or else its volume's home server; null if
 *     there is neither
 * @param isHostAtHome whether that is the server on the host's machine
 * @param zone the host's zone; empty if it has none, or the session is idle or a multipath host's
 */
public record SessionLoad(
    String session,
    String client,
    String service,
    Instant since,
    double operationsPerSecond,
    double bytesPerSecond,
    double queue,
    Map<ServerId, Double> locality,
    double linkMillis,
    double failedShare,
    @Nullable ServerId homeServer,
    boolean isHostAtHome,
    String zone) {

  public SessionLoad {
    locality = Map.copyOf(locality);
  }

  /**
   * Creates the load of a session that has no home server, and neither waits for its link nor
   * fails.
   */
  public SessionLoad(
      String session,
      String client,
      String service,
      Instant since,
      double operationsPerSecond,
      double bytesPerSecond,
      double queue,
      Map<ServerId, Double> locality) {
    this(
        session,
        client,
        service,
        since,
        operationsPerSecond,
        bytesPerSecond,
        queue,
        locality,
        0,
        0,
        null,
        false,
        "");
  }

  /** The mean number of commands that the host waits for, in the server or on the link. */
  public double outstanding() {
    return queue + operationsPerSecond * linkMillis / 1000;
  }
}
