package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.node.setup.SetupException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a server's components, and restarts them within the process whenever the catalog in
 * ZooKeeper was recovered or turns out to be outdated.
 *
 * <p>A failure of the first attempt goes to the caller, since its cause is usually a setting. Later
 * failures are logged and the attempt is repeated, since their cause is usually ZooKeeper.
 *
 * <p>Safe for all threads. A stop in the middle of an attempt waits for its end, and undoes it.
 *
 * @param <T> the result of a successful start
 */
final class StartLoop<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StartLoop.class);

  /** One attempt to open the server. */
  interface Attempt<T> {
    /**
     * @param outdated to be completed, with the reason, if what was opened must be opened anew
     * @return empty if the next attempt is to follow at once
     */
    Optional<T> open(CloseableStack parts, CompletableFuture<String> outdated)
        throws SetupException;
  }

  private final Attempt<T> attempt;
  private final Consumer<T> onRestarted;
  private final CountDownLatch stopping;
  private final Duration pause;
  private final Worker restarts;

  /** Guarded by this. */
  private final CloseableStack parts = new CloseableStack();

  /**
   * @param stopping counted down by {@link #close}, so that an attempt can end its waits
   * @param pause after a failed attempt
   */
  StartLoop(Attempt<T> attempt, Consumer<T> onRestarted, CountDownLatch stopping, Duration pause) {
    this.restarts = new Worker("restart");
    // Starts the thread now, before priorities can be lowered: a restart's threads inherit its own.
    restarts.execute(() -> {});
    this.onRestarted = onRestarted;
    this.attempt = attempt;
    this.stopping = stopping;
    this.pause = pause;
  }

  /**
   * Returns once the server serves.
   *
   * @throws SetupException if the first attempt fails, or the server is stopped first
   */
  T start() throws SetupException {
    return untilServing(true);
  }

  private synchronized T untilServing(boolean isFirstStart) throws SetupException {
    Duration wait = Duration.ZERO;
    for (boolean isFirst = isFirstStart; isFirst || !isStoppedWithin(wait); isFirst = false) {
      parts.close();
      wait = Duration.ZERO;
      CompletableFuture<String> outdated = new CompletableFuture<>();
      try {
        Optional<T> serving = attempt.open(parts, outdated);
        if (serving.isPresent()) {
          outdated.thenAcceptAsync(this::restart, restarts).exceptionally(FaultHandler::endOfChain);
          return serving.get();
        }
      } catch (SetupException | RuntimeException e) {
        parts.close();
        if (outdated.isDone()) {
          LOG.warn("The start begins again: {}", outdated.join());
        } else if (isFirst || stopping.getCount() == 0) {
          throw e;
        } else {
          LOG.error("Not started; the next attempt is in {} s: {}", pause.toSeconds(), reason(e));
          wait = pause;
        }
      }
    }
    parts.close();
    throw new SetupException("stopped during the start");
  }

  private static String reason(Exception failure) {
    return failure instanceof SetupException
        ? String.valueOf(failure.getMessage())
        : failure.toString();
  }

  private void restart(String reason) {
    LOG.error("This server stops serving, and starts again: {}", reason);
    try {
      onRestarted.accept(untilServing(false));
    } catch (SetupException stopped) {
      LOG.debug("Not started again: {}", stopped.getMessage());
    }
  }

  private boolean isStoppedWithin(Duration time) {
    try {
      return stopping.await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Closes all parts, in the reverse order. May be called twice. */
  @Override
  public void close() {
    stopping.countDown();
    restarts.close();
    synchronized (this) {
      parts.close();
    }
  }
}
