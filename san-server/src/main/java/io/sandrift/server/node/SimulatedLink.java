package io.sandrift.server.node;

import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Gives a server a slow link to its hosts without root's rights, for demos and tests. Linux paces
 * each session's socket to an equal share, so data wait in the sockets as behind a real link.
 */
final class SimulatedLink implements AutoCloseable {

  /** SOL_SOCKET and SO_MAX_PACING_RATE of Linux, in bytes per second. */
  private static final ChannelOption<Integer> PACING =
      new IntegerUnixChannelOption("SO_MAX_PACING_RATE", 1, 47);

  private static final Duration PAUSE = Duration.ofMillis(20);

  private final Supplier<List<Session>> sessions;
  private final long bytesPerSecond;
  private final Worker thread = new Worker("simulated-link");

  /** Confined to {@code simulated-link}. */
  private List<Session> paced = List.of();

  SimulatedLink(Supplier<List<Session>> sessions, long bytesPerSecond) {
    this.sessions = sessions;
    this.bytesPerSecond = bytesPerSecond;
  }

  void start() {
    thread.every(PAUSE, this::share);
  }

  private void share() {
    List<Session> present = sessions.get();
    if (present.equals(paced)) {
      return;
    }
    paced = present;
    for (Session session : present) {
      try {
        session.channel().config().setOption(PACING, (int) (bytesPerSecond / present.size()));
      } catch (ChannelException closed) {
        // The next round shares the link without this session.
      }
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
