package io.sandrift.server.node;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.OwnLink;
import io.sandrift.server.net.TcpState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one slow network link that a server's hosts and the other servers share, for demos and
 * tests, without needing root. Linux paces each socket to a {@link FairShare}, so data queue in the
 * sockets as they would behind a real link.
 *
 * <p>Heartbeats have connections of their own, and so don't wait behind data. Pacing limits only
 * what the server sends; what it receives is just counted. ZooKeeper's traffic is left out.
 */
final class SimulatedLink implements OwnLink, AutoCloseable {

  /** SOL_SOCKET and SO_MAX_PACING_RATE of Linux, in bytes per second. */
  private static final ChannelOption<Integer> PACING =
      new IntegerUnixChannelOption("SO_MAX_PACING_RATE", 1, 47);

  /** Linux reads it as the highest rate. */
  private static final int UNPACED = -1;

  private static final long BYTES_PER_MEGABIT = 125_000;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration FILE_PAUSE = Duration.ofMillis(500);

  private final Supplier<List<Channel>> connections;
  private final int usualMbits;
  private final @Nullable Path file;
  private final Worker thread;
  private final OnDemandTask sharing;
  private volatile int mbits;
  private volatile List<Long> bytes = List.of();

  // Confined to simulated-link, once that has started.
  private @Nullable FairShare share;
  private Map<Channel, TcpState> counted = Map.of();
  private long countedNanos;
  private long received;
  private long sent;

  /**
   * @param usualMbits 0 for no limit
   * @param file if it exists, it holds a speed that overrides {@code usualMbits}
   */
  SimulatedLink(Supplier<List<Channel>> connections, int usualMbits, @Nullable Path file) {
    this.thread = new Worker("simulated-link");
    this.sharing = thread.whileNeeded(PAUSE, this::share);
    this.connections = connections;
    this.usualMbits = usualMbits;
    this.file = file;
  }

  void start() {
    change(usualMbits);
    if (file != null) {
      thread.every(FILE_PAUSE, () -> change(mbitsIn(file)));
    }
  }

  private int mbitsIn(Path speed) {
    try {
      return Integer.parseInt(Files.readString(speed).strip());
    } catch (IOException absent) {
      return usualMbits;
    }
  }

  private void change(int wanted) {
    if (wanted != mbits) {
      mbits = wanted;
      share = null;
      sharing.wake();
    }
  }

  private boolean share() {
    long now = System.nanoTime();
    long sentBefore = sent;
    FairShare fair = share;
    count(fair != null);
    if (mbits == 0) {
      pace(UNPACED);
      counted = Map.of();
      return false;
    }
    if (fair == null) {
      fair = new FairShare(mbits * BYTES_PER_MEGABIT);
      share = fair;
    } else {
      fair.adjust(sent - sentBefore, (now - countedNanos) / 1e9, counted.size());
    }
    countedNanos = now;
    pace((int) fair.bytesPerSecond());
    return true;
  }

  /**
   * @param isLimited whether the link has had its speed since the last count
   */
  private void count(boolean isLimited) {
    Map<Channel, TcpState> states = new HashMap<>();
    for (Channel connection : connections.get()) {
      TcpState now = TcpState.of(connection);
      if (now == null) {
        continue;
      }
      states.put(connection, now);
      if (isLimited) {
        TcpState before = counted.get(connection);
        sent += now.ackedBytes() - (before == null ? 0 : before.ackedBytes());
        received += now.receivedBytes() - (before == null ? 0 : before.receivedBytes());
      }
    }
    counted = states;
    bytes = List.of(received, sent);
  }

  private void pace(int bytesPerSecond) {
    for (Channel connection : counted.keySet()) {
      try {
        connection.config().setOption(PACING, bytesPerSecond);
      } catch (ChannelException closed) {
        // The next run shares the link without this connection.
      }
    }
  }

  @Override
  public List<Long> bytes() {
    return bytes;
  }

  /** 0 while nothing is simulated. */
  @Override
  public long speed() {
    return Byte.SIZE * BYTES_PER_MEGABIT * mbits;
  }

  @Override
  public boolean isSpeedSet() {
    return true;
  }

  @Override
  public boolean carriesHosts() {
    return true;
  }

  @Override
  public void close() {
    thread.close();
  }
}
