package io.sandrift.server.iscsi;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.sandrift.server.net.DiskLoop;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop group for hosts' connections, with a check for blocked loops. A loop does cached
 * I/O itself, so a hung data directory can block it, and it then can't even close its connections.
 * This class lets another thread close them, and keeps new connections off the loop until it runs
 * again. Safe for all threads.
 *
 * <p>See docs/decisions/0002-io-on-the-event-loop.md.
 */
public final class SessionLoops extends DiskLoop.Group {

  private static final Logger LOG = LoggerFactory.getLogger(SessionLoops.class);

  /** A loop is blocked once this many further probes have found the first one unanswered. */
  static final int MISSED_PROBES = 3;

  /** The loops that haven't answered their probe yet, with the number of probes since. */
  private final Map<EventExecutor, Integer> missed = new ConcurrentHashMap<>();

  private final Set<EventExecutor> abandoned = ConcurrentHashMap.newKeySet();
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

  /**
   * @param count 0 for two loops per processor
   */
  SessionLoops(int count, IoHandlerFactory io) {
    super(count, new DefaultThreadFactory("iscsi", true), io);
  }

  /** Skips abandoned loops, unless there is no other. */
  @Override
  public IoEventLoop next() {
    IoEventLoop loop = super.next();
    if (abandoned.contains(loop)) {
      for (EventExecutor other : this) {
        if (!abandoned.contains(other)) {
          return (IoEventLoop) other;
        }
      }
    }
    return loop;
  }

  /**
   * Gives each loop a task, and returns whether some loop is blocked. Time is counted in calls, so
   * a pause of the whole process blocks none. To be called a few times a second, by one thread.
   */
  public boolean probe() {
    for (EventExecutor loop : this) {
      if (missed.merge(loop, 0, (before, first) -> before + 1) == 0) {
        try {
          loop.execute(() -> answered(loop));
        } catch (RejectedExecutionException stopping) {
          answered(loop);
        }
      }
    }
    return missed.values().stream().anyMatch(probes -> probes >= MISSED_PROBES);
  }

  /** Disconnects the hosts of the blocked loops, so that they log in at another server. */
  public void abandonBlocked() {
    for (EventExecutor loop : this) {
      // Atomic with the loop's answer, which would otherwise leave a running loop abandoned.
      missed.computeIfPresent(
          loop,
          (same, probes) -> {
            if (probes >= MISSED_PROBES) {
              abandoned.add(loop);
            }
            return probes;
          });
    }
    int count = 0;
    for (Channel connection : Set.copyOf(connections)) {
      EventLoop loop = connection.eventLoop();
      if (abandoned.contains(loop) && connections.remove(connection)) {
        shutDown(connection);
        count++;
      }
    }
    if (count > 0) {
      LOG.warn("{} connections are closed, because their threads wait for the disk", count);
    }
  }

  /** The first handler of a portal. It runs on the portal's own thread, which does no I/O. */
  ChannelHandler acceptor() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext ctx, Object message) {
        Channel connection = (Channel) message;
        if (abandoned.size() == executorCount()) {
          connection.unsafe().closeForcibly();
        } else {
          ctx.fireChannelRead(connection);
          track(connection);
        }
      }
    };
  }

  private void track(Channel connection) {
    if (connection.isOpen()) {
      connections.add(connection);
      connection.closeFuture().addListener(closed -> connections.remove(connection));
    }
  }

  private void answered(EventExecutor loop) {
    missed.remove(loop);
    abandoned.remove(loop);
  }

  /**
   * The host notices at once; the loop frees the descriptor when it runs again. Netty refuses to
   * shut down a descriptor that it has closed. Without the native transport the host must wait.
   */
  private static void shutDown(Channel connection) {
    if (connection instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
      try {
        socket.shutdown();
      } catch (IOException e) {
        LOG.debug("The connection {} has ended already", connection, e);
      }
    }
    connection.close();
  }
}
