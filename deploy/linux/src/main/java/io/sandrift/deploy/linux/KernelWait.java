package io.sandrift.deploy.linux;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Polls a condition for up to 30 seconds, to wait for asynchronous work of the kernel and its
 * daemons.
 */
public final class KernelWait {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private KernelWait() {}

  /**
   * @param what completes "waited for", for the message
   * @throws HostFailure if the condition doesn't come to hold
   */
  public static void until(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (end - System.nanoTime() < 0) {
        throw HostFailure.temporary(
            "waited "
                + TIMEOUT.toSeconds()
                + " s for "
                + what
                + "; the node's kernel log may say why");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
