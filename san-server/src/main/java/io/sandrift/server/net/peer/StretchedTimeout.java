package io.sandrift.server.net.peer;

import io.netty.util.concurrent.EventExecutor;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.RunningClock;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A timeout on an event loop that counts only {@linkplain RunningClock running time}, and grows
 * with the {@link TimeoutStretch}. Safe for all threads.
 */
final class StretchedTimeout {
  private final EventExecutor loop;
  private final long nanos;
  private final LongToIntFunction stretchSince;
  private final Runnable onExpiry;
  private final long beganAt = RunningClock.SYSTEM.getAsLong();
  private volatile @Nullable Future<?> timer;
  private volatile boolean isCancelled;

  private StretchedTimeout(
      EventExecutor loop, Duration timeout, LongToIntFunction stretchSince, Runnable onExpiry) {
    this.loop = loop;
    this.nanos = timeout.toNanos();
    this.stretchSince = stretchSince;
    this.onExpiry = onExpiry;
  }

  /**
   * @param stretchSince see {@link TimeoutStretch#since}
   * @throws java.util.concurrent.RejectedExecutionException if the loop has ended
   */
  static StretchedTimeout start(
      EventExecutor loop, Duration timeout, LongToIntFunction stretchSince, Runnable onExpiry) {
    StretchedTimeout started = new StretchedTimeout(loop, timeout, stretchSince, onExpiry);
    started.checkAfter(started.nanos);
    return started;
  }

  void cancel() {
    isCancelled = true;
    Future<?> scheduled = timer;
    if (scheduled != null) {
      scheduled.cancel(false);
    }
  }

  private void checkAfter(long delay) {
    timer = loop.schedule(FaultHandler.guarded(this::check), delay, TimeUnit.NANOSECONDS);
  }

  private void check() {
    if (isCancelled) {
      return;
    }
    long left =
        nanos * stretchSince.applyAsInt(beganAt) - (RunningClock.SYSTEM.getAsLong() - beganAt);
    if (left > 0 && !loop.isShuttingDown()) {
      checkAfter(Math.min(left, nanos));
    } else {
      onExpiry.run();
    }
  }
}
