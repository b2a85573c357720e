package io.sandrift.deploy.images;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits a copy to a number of bytes per second, by pausing the calling thread. Used by one thread.
 */
final class CopyRateLimiter {

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final long bytesPerSecond;
  private final long began = System.nanoTime();

  /**
   * @param bytesPerSecond 0 for no limit
   */
  CopyRateLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Waits until the rate limit allows this number of bytes. */
  void at(long copied) {
    if (bytesPerSecond > 0) {
      long due = began + (long) (copied * 1e9 / bytesPerSecond) - System.nanoTime();
      if (due > 0) {
        LockSupport.parkNanos(Math.min(due, LONGEST_PAUSE_NANOS));
      }
    }
  }
}
