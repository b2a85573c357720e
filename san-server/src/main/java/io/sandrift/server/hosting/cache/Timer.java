package io.sandrift.server.hosting.cache;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Real or simulated time. */
@FunctionalInterface
public interface Timer {

  Timer SYSTEM =
      time ->
          new CompletableFuture<Duration>()
              .completeOnTimeout(time, time.toNanos(), TimeUnit.NANOSECONDS);

  /** Completes when that time has passed. What follows it must not block. */
  CompletableFuture<?> after(Duration time);
}
