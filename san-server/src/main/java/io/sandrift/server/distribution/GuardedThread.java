package io.sandrift.server.distribution;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs fire-and-forget tasks on distribution's thread. A task's exception is reported and affects
 * no other task. Thread-safe.
 */
record GuardedThread(ScheduledExecutorService thread) {

  private static final Logger LOG = LoggerFactory.getLogger(GuardedThread.class);

  /** Runs it soon; not at all when the server stops. */
  void execute(Runnable task) {
    try {
      thread.execute(guarded(task));
    } catch (RejectedExecutionException e) {
      LOG.debug("the server stops");
    }
  }

  private static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (Throwable e) {
        LOG.error("client distribution went wrong; it goes on", e);
      }
    };
  }
}
