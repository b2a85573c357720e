package io.sandrift.server.iscsi;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.sandrift.server.iscsi.session.HostLease;
import io.sandrift.server.iscsi.session.Session;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets a {@link HostLease} ping a session's host and check the state of its TCP connection.
 * Confined to the connection's event loop.
 */
record HostConnection(Channel channel, Supplier<Session> session) implements HostLease.Connection {

  private static final int TCP_ESTABLISHED = 1;

  /** The kernel counts times in steps of at most this. */
  private static final int CLOCK_TICK_MILLIS = 10;

  @Override
  public int ping() {
    return session.get().ping();
  }

  /** The kernel knows of a close before the event loop has read up to it. */
  @Override
  public boolean isEstablished() {
    return satisfies(tcp -> tcp.state() == TCP_ESTABLISHED);
  }

  @Override
  public boolean wasAcknowledgedWithin(Duration time) {
    return satisfies(
        tcp -> tcp.retransmits() == 0 && tcp.lastAckRecv() <= time.toMillis() + CLOCK_TICK_MILLIS);
  }

  /** Without epoll, all that is known is whether the channel is open. */
  private boolean satisfies(Predicate<EpollTcpInfo> condition) {
    return channel.isActive()
        && (!(channel instanceof EpollSocketChannel socket) || condition.test(socket.tcpInfo()));
  }
}
