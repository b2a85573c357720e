package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Following;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.waits.ConnectionCounts;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cumulative counters of one initiator's session; the sampler turns them into rates.
 *
 * @param session its identity, the same wherever it is served
 * @param client the initiator's name
 * @param service its volume's type of service
 * @param since when it arrived at this server
 * @param operations commands that were answered
 * @param bytesRead like {@code bytesWritten}, as the host sees it
 * @param busyNanos the total time of the answered commands
 * @param inFlight commands in flight now
 * @param operationsByOwner how many of its block requests went to each primary; empty when that
 *     isn't counted
 * @param homeServer the server on the host's machine, or else its volume's home server; null if
 *     there is neither, or the session is idle
 * @param isHostAtHome whether that is the server on the host's machine
 * @param zone the host's zone; empty if it has none, or the session is idle or a multipath host's
 * @param data null if the session is idle, or no server's link is busy
 */
public record MeasuredSession(
    String session,
    String client,
    String service,
    Instant since,
    long operations,
    long bytesRead,
    long bytesWritten,
    long busyNanos,
    int inFlight,
    Map<ServerId, Long> operationsByOwner,
    ConnectionCounts connection,
    @Nullable ServerId homeServer,
    boolean isHostAtHome,
    String zone,
    @Nullable Data data) {

  /** Where the copies of the session's volume are, and what would follow the session. */
  public record Data(DataSpread spread, Following following) {}

  public MeasuredSession {
    operationsByOwner = Map.copyOf(operationsByOwner);
  }
}
