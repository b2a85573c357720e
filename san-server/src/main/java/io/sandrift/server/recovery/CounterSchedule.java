package io.sandrift.server.recovery;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.catalog.CatalogException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the increments of a counter by which a restored backup is detected. It increments the
 * counter on request, every few seconds while the data change, every few minutes otherwise, and at
 * shutdown. Safe for all threads. The server's counter has one thread and the counters of its added
 * disks have another, so that a hung disk doesn't block the server.
 */
public final class CounterSchedule implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CounterSchedule.class);
  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final int MAX_IDLE_RUNS = 30;
  private static final Duration RAISE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** Raises a counter; blocks. */
  public interface Raise {
    void run() throws IOException;
  }

  private final Worker thread;
  private final LongSupplier activity;
  private final Raise raise;
  private final Runnable afterRun;

  /** The raise that hasn't begun yet, which all who ask share. Guarded by this. */
  private @Nullable CompletableFuture<?> next;

  private long lastActivity;
  private int idleRuns;

  /**
   * @param activity polled in each run; changes whenever a raise is due
   * @param afterRun follows the raises that nobody has asked for
   */
  public CounterSchedule(String thread, LongSupplier activity, Raise raise, Runnable afterRun) {
    this.thread = new Worker(thread);
    this.activity = activity;
    this.raise = raise;
    this.afterRun = afterRun;
  }

  /**
   * The schedule for the server's own counter. It also retries a failed save of the catalog.
   *
   * @param writes changes whenever the store is written
   */
  CounterSchedule(CatalogCheck check, LongSupplier writes) {
    this(
        "catalog-counter",
        () -> {
          check.tick();
          return check.saveFailure().isPresent()
              ? System.nanoTime()
              : writes.getAsLong() + check.changes();
        },
        check::raiseCounter,
        check::saveCounters);
  }

  public void start() {
    thread.every(PAUSE, this::runOnce);
  }

  /** Completes when a raise that began after this call has succeeded. */
  public synchronized CompletableFuture<?> raise() {
    if (next == null) {
      next = thread.submit(this::raiseNow);
    }
    return next.copy().orTimeout(RAISE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private boolean raiseNow() throws IOException {
    synchronized (this) {
      next = null;
    }
    raise.run();
    return true;
  }

  private void runOnce() {
    long now = activity.getAsLong();
    if (now != lastActivity || ++idleRuns >= MAX_IDLE_RUNS) {
      try {
        raise.run();
        afterRun.run();
        lastActivity = now;
        idleRuns = 0;
      } catch (IOException | CatalogException e) {
        LOG.debug("A counter is raised later: {}", e.toString());
      }
    }
  }

  /** Raises the counter a last time. */
  @Override
  public void close() {
    raise();
    thread.finish();
    thread.awaitEnd(STOP_TIMEOUT);
  }
}
