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
 * Keeps logins from timing out on an overloaded server. If a login is still waiting for its volume
 * to be opened shortly before its timeout, this class ends the wait, so that the initiator can be
 * redirected to the same portal. A redirect makes an initiator retry at once, whereas some
 * initiators never retry after a timeout.
 */
final class LoginDeadline {

  /** Most initiators time out after this time, whatever the server allows. */
  private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(15);

  private LoginDeadline() {}

  /**
   * Returns the result of an opening, or fails with {@link StillQueuedException}. A nexus that
   * opens too late is released.
   *
   * @param timeout the server's limit for a login
   * @param left how much of that is left
   * @param isLagging asked at the deadline
   * @param loop the connection's event loop
   */
  static CompletableFuture<OpenedNexus> limit(
      CompletableFuture<OpenedNexus> opening,
      Duration timeout,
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
    Duration allowed = timeout.compareTo(USUAL_TIMEOUT) < 0 ? timeout : USUAL_TIMEOUT;
    // A lagging server may need the last sixth to send the redirect.
    Duration wait = allowed.minus(allowed.dividedBy(6)).minus(timeout.minus(left));
    Future<?> timer =
        loop.schedule(FaultHandler.guarded(expire), wait.toNanos(), TimeUnit.NANOSECONDS);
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
