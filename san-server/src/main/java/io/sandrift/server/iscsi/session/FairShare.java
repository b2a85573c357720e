package io.sandrift.server.iscsi.session;

import io.sandrift.load.task.StretchLevels;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many reads and writes of one session run at a time, while the server is short of
 * processor time. All sessions share the queues behind them, so one host's deep queue would
 * otherwise delay every other host's commands.
 *
 * <p>As with TCP's congestion window, the limit halves when a command was slow, and grows with each
 * quick one. It never goes below one, so a host that sends one command at a time isn't held. A
 * server that doesn't lag limits nobody. Confined to the session's event loop.
 */
final class FairShare {

  static final Duration SLOW = Duration.ofMillis(300);

  /** A limit that grows to this ends. */
  private static final int UNLIMITED = 32;

  /** How often a waiting command checks whether it may start. */
  private static final long POLL_NANOS = Duration.ofMillis(25).toNanos();

  /** How many commands may wait here. The others wait at the host. */
  private static final int MAX_WAITING = 4;

  private final IntSupplier stretch;
  private final IntSupplier running;
  private double limit = UNLIMITED;

  /**
   * @param stretch above 1 while the server lags
   * @param running counts the session's reads and writes that have started
   */
  FairShare(IntSupplier stretch, IntSupplier running) {
    this.stretch = stretch;
    this.running = running;
  }

  /**
   * Notes the duration of a read or write that has ended. Returns whether limiting begins or ends.
   */
  boolean ended(long nanos) {
    boolean wasLimiting = isLimiting();
    if (nanos > SLOW.toNanos() && StretchLevels.isLagging(stretch.getAsInt())) {
      limit = Math.max(1, Math.min(limit, running.getAsInt()) / 2);
    } else if (wasLimiting) {
      limit += StretchLevels.isLagging(stretch.getAsInt()) ? 1 / limit : 1;
    }
    return wasLimiting != isLimiting();
  }

  private boolean isLimiting() {
    return limit < UNLIMITED;
  }

  /** Adds this limit to a volume's own. Null if neither limits the session. */
  @Nullable Throttle and(@Nullable Throttle volume) {
    if (!isLimiting()) {
      return volume;
    }
    return new Throttle() {
      @Override
      public long delayNanos(long bytes) {
        if (StretchLevels.isLagging(stretch.getAsInt()) && running.getAsInt() >= (int) limit) {
          return POLL_NANOS;
        }
        return volume == null ? 0 : volume.delayNanos(bytes);
      }

      @Override
      public void cancel() {
        if (volume != null) {
          volume.cancel();
        }
      }

      @Override
      public int maxWaiting(long bytes) {
        return volume == null ? MAX_WAITING : Math.min(MAX_WAITING, volume.maxWaiting(bytes));
      }
    };
  }
}
