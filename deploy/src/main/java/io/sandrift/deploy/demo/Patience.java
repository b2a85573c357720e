package io.sandrift.deploy.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits for conditions that depend on other processes. */
final class Patience {

  private static final long POLL_MILLIS = 100;

  interface Condition {
    boolean holds() throws IOException;
  }

  private Patience() {}

  /** Returns whether the condition became true in time. */
  static boolean within(Duration limit, Condition condition)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - began > limit.toNanos()) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return true;
  }
}
