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
 * Raises this server's counter on request, every few seconds while data or the catalog change,
 * every few minutes otherwise, and at a stop. Safe for all threads; works on {@code
 * catalog-counter}.
 */
final class CounterRounds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CounterRounds.class);
  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final int IDLE_ROUNDS = 30;
  private static final Duration RAISE_LIMIT = Duration.ofSeconds(5);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(2);

  private final CatalogCheck check;
  private final LongSupplier writes;
  private final Worker thread = new Worker("catalog-counter");

  /** The raise that hasn't begun yet, which all who ask share. Guarded by this. */
  private @Nullable CompletableFuture<?> next;

  private long lastActivity;
  private int idleRounds;

  /**
   * @param writes changes whenever the store is written
   */
  CounterRounds(CatalogCheck check, LongSupplier writes) {
    this.check = check;
    this.writes = writes;
  }

  void start() {
    thread.every(PAUSE, this::round);
  }

  /** Completes when a raise that began after this call has succeeded. */
  synchronized CompletableFuture<?> raise() {
    if (next == null) {
      next = thread.submit(this::raiseNow);
    }
    return next.copy().orTimeout(RAISE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private boolean raiseNow() throws IOException {
    synchronized (this) {
      next = null;
    }
    check.raiseCounter();
    return true;
  }

  private void round() {
    check.tick();
    long activity = writes.getAsLong() + check.changes();
    if (activity != lastActivity
        || ++idleRounds >= IDLE_ROUNDS
        || check.saveFailure().isPresent()) {
      try {
        check.raiseCounter();
        check.saveCounters();
        lastActivity = activity;
        idleRounds = 0;
      } catch (IOException | CatalogException e) {
        LOG.debug("The counter is raised later: {}", e.toString());
      }
    }
  }

  @Override
  public void close() {
    raise();
    thread.finish();
    thread.awaitEnd(STOP_LIMIT);
  }
}
