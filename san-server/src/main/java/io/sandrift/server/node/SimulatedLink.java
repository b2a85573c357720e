package io.sandrift.server.node;

import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.session.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a slow network link between a server and its hosts, for demos and tests, without
 * needing root. Linux paces each session's socket to an equal share of the speed, so data queue in
 * the sockets as they would behind a real link.
 */
final class SimulatedLink implements AutoCloseable {

  /** SOL_SOCKET and SO_MAX_PACING_RATE of Linux, in bytes per second. */
  private static final ChannelOption<Integer> PACING =
      new IntegerUnixChannelOption("SO_MAX_PACING_RATE", 1, 47);

  /** Linux reads it as the highest rate. */
  private static final int UNPACED = -1;

  private static final long BYTES_PER_MEGABIT = 125_000;
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration FILE_PAUSE = Duration.ofMillis(500);

  private final Supplier<List<Session>> sessions;
  private final int usualMbits;
  private final @Nullable Path file;
  private final Worker thread;
  private final OnDemandTask sharing;

  // Confined to simulated-link, once that has started.
  private int mbits;
  private List<Session> paced = List.of();

  /**
   * @param usualMbits 0 for no limit
   * @param file if it exists, it holds a speed that overrides {@code usualMbits}
   */
  SimulatedLink(Supplier<List<Session>> sessions, int usualMbits, @Nullable Path file) {
    this.thread = new Worker("simulated-link");
    this.sharing = thread.whileNeeded(PAUSE, this::share);
    this.sessions = sessions;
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
      paced = List.of();
      sharing.wake();
    }
  }

  private boolean share() {
    List<Session> present = sessions.get();
    if (!present.equals(paced)) {
      paced = present;
      for (Session session : present) {
        int rate = mbits == 0 ? UNPACED : (int) (mbits * BYTES_PER_MEGABIT / present.size());
        try {
          session.channel().config().setOption(PACING, rate);
        } catch (ChannelException closed) {
          // The next run shares the link without this session.
        }
      }
    }
    return mbits > 0;
  }

  @Override
  public void close() {
    thread.close();
  }
}
