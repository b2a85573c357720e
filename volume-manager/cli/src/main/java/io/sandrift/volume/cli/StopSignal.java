package io.sandrift.volume.cli;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command run in the foreground until Ctrl-C or SIGTERM, and then stop in order. It is the
 * first resource of the command's try statement, so that it is closed after all others.
 */
public final class StopSignal implements AutoCloseable {

  private final Duration cleanupTimeout;
  private final CountDownLatch signalled = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);

  public StopSignal(Duration cleanupTimeout) {
    this.cleanupTimeout = cleanupTimeout;
  }

  /** Returns at the signal. The process exits with 0 if this is closed within the limit. */
  public void await() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    try {
      signalled.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private void stop() {
    signalled.countDown();
    try {
      if (closed.await(cleanupTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
        Runtime.getRuntime().halt(ExitCode.OK);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
