package io.sandrift.server.iscsi;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.net.StillQueuedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Ends the wait of a login on a lagging server shortly before the login would time out. The
 * initiator can then be redirected to the same portal, which it follows at once, whereas some
 * initiators give up after a timeout.
 */
final class LoginDeadline {

  /** The time that a lagging server may need to send the redirect. */
  private static final Duration MARGIN = Duration.ofMillis(2500);

  private LoginDeadline() {}

  /**
   * Returns the result of an opening, or fails with {@link StillQueuedException}. A nexus that
   * opens too late is released.
   *
   * @param left the time until the login's timeout
   * @param isLagging asked at the deadline
   * @param loop the connection's event loop
   */
  static CompletableFuture<OpenedNexus> limit(
      CompletableFuture<OpenedNexus> opening,
      Duration left,
      BooleanSupplier isLagging,
      ScheduledExecutorService loop) {
    CompletableFuture<OpenedNexus> result = new CompletableFuture<>();
    Runnable expire =
        () -> {
          if (isLagging.getAsBoolean()) {
            result.completeExceptionally(new CompletionException(new StillQueuedException()));
          }
        };
    Future<?> timer =
        loop.schedule(
            FaultHandler.guarded(expire), left.minus(MARGIN).toNanos(), TimeUnit.NANOSECONDS);
    opening
        .whenCompleteAsync(
            (opened, failure) -> {
              timer.cancel(false);
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (!result.complete(opened)) {
                opened.release().run();
              }
            },
            loop)
        .exceptionally(FaultHandler::endOfChain);
    return result;
  }
}
