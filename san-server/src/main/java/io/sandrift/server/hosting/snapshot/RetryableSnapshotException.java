package io.sandrift.server.hosting.snapshot;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * A failure of a snapshot operation that a retry may avoid, such as a server that doesn't answer or
 * a partition that changes its primary.
 */
final class RetryableSnapshotException extends RuntimeException {

  private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  RetryableSnapshotException(String what) {
    super(what);
  }

  RetryableSnapshotException(String what, Throwable cause) {
    super(what, cause);
  }

  /** Waits for a future that has its own deadline. Its failure is retryable. */
  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw new RetryableSnapshotException(
          String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
    } catch (InterruptedException e) {
      throw stopped(e);
    }
  }

  /**
   * Repeats an action until it ends without a retryable failure.
   *
   * @param failure the start of the error message on timeout
   */
  static <T> T retry(Duration timeout, String failure, Supplier<T> attempt) {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (long pause = FIRST_PAUSE.toMillis();
        ;
        pause = Math.min(2 * pause, LONGEST_PAUSE.toMillis())) {
      try {
        return attempt.get();
      } catch (RetryableSnapshotException retryable) {
        if (System.nanoTime() - deadline > 0) {
          throw new UnavailableException(
              failure + ": " + retryable.getMessage() + "; see 'sandrift cluster status'",
              retryable);
        }
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        throw stopped(e);
      }
    }
  }

  private static CatalogException stopped(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new UnavailableException("this server stops; ask another one", e);
  }
}
