package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.net.peer.TimeoutStretch;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Encodes and decodes the overload and pause status that servers exchange in pings and ping
 * replies. The second byte of such a message has the factor by which timeouts should be extended
 * because the sender is short of processor time (its {@link TimeoutStretch}). The third says
 * whether the sender's process keeps pausing; see {@link PauseRule}. Safe for all threads.
 */
final class LagReports {
  /** The first byte is left to the caller. */
  private static final int STRETCH = 1;

  private static final int KEEPS_PAUSING = 2;

  private final TimeoutStretch stretch;
  private final LongSupplier nanoTime;
  private final LongSupplier paused;

  /** Guarded by this. */
  private final PauseRule pauses;

  /**
   * @param paused the total time for which this process has been paused, in nanoseconds
   */
  LagReports(
      TimeoutStretch stretch, Duration rebuildAfter, LongSupplier nanoTime, LongSupplier paused) {
    this.stretch = stretch;
    this.nanoTime = nanoTime;
    this.paused = paused;
    this.pauses = new PauseRule(rebuildAfter);
  }

  /** Measures at each call, since the first messages after a pause come before any timer. */
  synchronized boolean keepsPausing() {
    return pauses.staysOut(
        nanoTime.getAsLong(), paused.getAsLong(), stretch.own() == StretchLevels.MAX);
  }

  /**
   * This server's report, after a byte of flags. A server that is to stay out asks for no extra
   * time, or the hosts would wait out each pause.
   */
  synchronized byte[] write(int flags) {
    int own = stretch.own();
    byte[] message = new byte[KEEPS_PAUSING + 1];
    message[0] = (byte) flags;
    message[STRETCH] = (byte) (StretchLevels.isLagging(own) && keepsPausing() ? 1 : own);
    message[KEEPS_PAUSING] = (byte) (pauses.isUnstable() ? 1 : 0);
    return message;
  }

  /** Notes another server's report. An empty ping only tests the link, and has none. */
  synchronized void read(ServerId server, byte[] message) {
    if (message.length == 0) {
      return;
    }
    stretch.report(server, message[STRETCH]);
    if (message[KEEPS_PAUSING] != 0) {
      pauses.anotherIsUnstable(nanoTime.getAsLong());
    }
  }
}
