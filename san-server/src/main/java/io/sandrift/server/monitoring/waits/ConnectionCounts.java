package io.sandrift.server.monitoring.waits;

import io.sandrift.server.iscsi.session.RoundTripEstimator;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionCounters;
import io.sandrift.server.net.TcpState;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The cumulative counters and the present state of a session's connection.
 *
 * @param address the other end's, without the port; empty for an idle session
 * @param tcp null if the system doesn't tell it
 * @param isBackedUp whether the connection takes no more data for the host now
 * @param awaitsData whether the host has yet to send data that it was asked for
 * @param failures commands that the storage has failed
 */
public record ConnectionCounts(
    String address,
    @Nullable TcpState tcp,
    boolean isBackedUp,
    boolean awaitsData,
    RoundTripEstimator.Totals echo,
    long bytesRead,
    long bytesWritten,
    long failures) {

  public static final ConnectionCounts NONE =
      new ConnectionCounts("", null, false, false, new RoundTripEstimator.Totals(0, 0), 0, 0, 0);

  /**
   * Reads a session's counts, on any thread.
   *
   * @param isActive false saves a system call
   */
  public static ConnectionCounts of(Session session, boolean isActive) {
    SessionCounters counters = session.counters();
    return new ConnectionCounts(
        isActive && session.channel().remoteAddress() instanceof InetSocketAddress remote
            ? remote.getAddress().getHostAddress()
            : "",
        isActive ? TcpState.of(session.channel()) : null,
        !session.channel().isWritable(),
        counters.awaitedBytes() > 0,
        session.echo().totals(),
        counters.bytesRead(),
        counters.bytesWritten(),
        counters.failures());
  }
}
