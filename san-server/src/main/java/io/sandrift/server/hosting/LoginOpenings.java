package io.sandrift.server.hosting;

import io.sandrift.server.iscsi.StillQueuedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The queue of volumes that logins wait for. It gives {@link CatalogFollower}'s thread one opening
 * at a time, so fences and the openings that other servers wait for overtake a storm of logins.
 * Otherwise those servers would time out, and drop this server's copies. Safe for all threads.
 */
final class LoginOpenings {
  private final AtomicLong succeeded = new AtomicLong();
  private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

  /** Begins an opening once the earlier ones have ended. */
  synchronized <T> CompletableFuture<T> add(Supplier<CompletableFuture<T>> begin) {
    CompletableFuture<T> opening = last.thenCompose(ended -> begin.get());
    last = opening.handle((opened, failure) -> true);
    return opening;
  }

  /** The thread has opened a volume, for a login or for another server. */
  void moved() {
    succeeded.incrementAndGet();
  }

  /**
   * Turns the timeout of a wait into {@link StillQueuedException} if the queue has moved meanwhile.
   */
  <T> CompletableFuture<T> explain(CompletableFuture<T> wait) {
    long before = succeeded.get();
    return wait.exceptionallyCompose(
        failure ->
            CompletableFuture.failedFuture(
                failure instanceof TimeoutException && succeeded.get() != before
                    ? new StillQueuedException()
                    : failure));
  }
}
