package io.sandrift.deploy.images.command;

import io.sandrift.volume.cli.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Briefly retries operations that fail only because a change has not reached every server yet. */
final class PropagationRetry {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The operation to retry. */
  interface Attempt<T> {
    T run() throws IOException;
  }

  private PropagationRetry() {}

  /**
   * @param exitCode the exit code of failures that may be temporary
   */
  static <T> T retryOn(int exitCode, Attempt<T> attempt) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return attempt.run();
      } catch (CommandFailure e) {
        if (e.exitCode() != exitCode || System.nanoTime() - deadline > 0) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
