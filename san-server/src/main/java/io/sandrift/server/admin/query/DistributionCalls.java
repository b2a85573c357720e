package io.sandrift.server.admin.query;

import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.distribution.DistributionException;
import io.sandrift.server.distribution.TransferException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for asynchronous calls to the client distribution service, which assigns iSCSI sessions to
 * servers, and converts their failures into HTTP errors.
 */
public final class DistributionCalls {

  /**
   * Only a backstop. The calls behind a query have timeouts of a few seconds, which grow while
   * either server is short of processor time, and this one must not end before them.
   */
  private static final Duration QUERY_TIMEOUT =
      Duration.ofSeconds(5).multipliedBy(StretchLevels.MAX);

  private DistributionCalls() {}

  /** Waits for the result of a query. */
  public static <T> T answerTo(CompletableFuture<T> query) {
    return within(query, QUERY_TIMEOUT);
  }

  /**
   * Waits for the result, up to a timeout.
   *
   * @throws Problem 404, 409 or 504
   */
  public static <T> T within(CompletableFuture<T> work, Duration limit) {
    try {
      return work.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TransferException refused) {
        int status =
            switch (refused.reason()) {
              case NO_SUCH_SESSION -> 404;
              case CONFLICT -> 409;
              case FAILED -> 504;
            };
        throw new Problem(status, String.valueOf(refused.getMessage()));
      }
      if (e.getCause() instanceof DistributionException failed) {
        throw new Problem(503, String.valueOf(failed.getMessage()));
      }
      throw new Problem(504, "no answer: " + e.getCause());
    } catch (TimeoutException e) {
      throw new Problem(504, "not done within " + limit.toSeconds() + " s; it may still be");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Problem(503, "the server stops");
    }
  }
}
