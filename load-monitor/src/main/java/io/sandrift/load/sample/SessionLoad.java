package io.sandrift.load.sample;

import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a server has measured about one iSCSI session: how much work the session makes, and where
 * its data and its host are. Each server publishes these in its {@link Sample}, and the policies
 * use them to choose which session to move, and to which server.
 *
 * @param session the session's id of twelve hexadecimal digits, which stays the same when it moves
 * @param client the initiator's name; the policies spread one initiator's sessions over servers
 * @param service the service class of the session's volume, which selects the policy
 * @param since when the session arrived at its current server
 * @param operationsPerSecond completed commands
 * @param bytesPerSecond bytes read and written
 * @param queue the mean number of commands in flight in the server
 * @param locality for each server, the share of the session's commands (0 to 1) whose data are on
 *     that server. A session has to forward the fewest commands at the server with the highest
 *     share. A server that isn't listed has 0
 * @param linkMillis the time that a command spends between the host and the server, in sockets and
 *     on the network
 * @param failedShare the share of its commands that fail, 0 to 1
 * @param homeServer the server where the session should preferably be: the one that runs on the
 *     host's own machine, or else the volume's home server; null if there is neither
 * @param isHostAtHome whether {@code homeServer} runs on the host's own machine
 * @param zone the zone (such as a room) in which the session should stay, which is its host's.
 *     Empty if the host has none, if the session is idle, or if the host uses multipath
 * @param traffic what decides its cost for the servers' links; null unless some link is busy, which
 *     keeps samples small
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
    String zone,
    @Nullable SessionTraffic traffic) {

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
        "",
        null);
  }

  /** The mean number of commands that the host waits for, in the server or on the link. */
  public double outstanding() {
    return queue + operationsPerSecond * linkMillis / 1000;
  }
}
