package io.sandrift.deploy.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Polls a condition, or retries an operation, until a timeout. The demo uses it to wait for other
 * processes.
 */
final class Polling {

  /** On a busy machine, servers that have just started may be too slow for a login. */
  static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(2);

  private static final long POLL_MILLIS = 100;
  private static final long RETRY_MILLIS = 500;

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  interface Attempt<T> {
    T make() throws IOException, InterruptedException;
  }

  private Polling() {}

  /** Repeats an attempt until it succeeds, or fails after the timeout. */
  static <T> T retry(Duration limit, Attempt<T> attempt) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      try {
        return attempt.make();
      } catch (IOException e) {
        if (System.nanoTime() - began >= limit.toNanos()) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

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
