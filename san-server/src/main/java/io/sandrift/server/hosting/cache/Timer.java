package io.sandrift.server.hosting.cache;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Provides asynchronous delays in real or simulated time, so that simulations can run the cache
 * marking code.
 */
@FunctionalInterface
public interface Timer {

  Timer SYSTEM =
      time ->
          new CompletableFuture<Duration>()
              .completeOnTimeout(time, time.toNanos(), TimeUnit.NANOSECONDS);

  /** Completes when that time has passed. What follows it must not block. */
  CompletableFuture<?> after(Duration time);
}
