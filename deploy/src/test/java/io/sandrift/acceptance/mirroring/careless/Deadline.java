package io.sandrift.acceptance.mirroring.careless;

import java.time.Duration;
import java.util.concurrent.Callable;

/** A wait whose end is a result and no failure, since a mirror may rightly stand still. */
final class Deadline {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private Deadline() {}

  /** Returns whether the condition came true in time. */
  static boolean isMet(Duration timeout, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
    return true;
  }
}
