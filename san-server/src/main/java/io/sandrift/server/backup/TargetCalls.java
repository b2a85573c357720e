package io.sandrift.server.backup;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Runs each request to a backup target on its own thread, so that the caller can abandon a request
 * that hangs. A request to a lost NFS server never returns, and can't be interrupted. Safe for all
 * threads.
 */
final class TargetCalls {

  private static final long STEP_MILLIS = 100;
  private static final int ATTEMPTS = 4;
  private static final Duration SLOW = Duration.ofSeconds(2);
  private static final Duration INTERACTIVE_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The maximum number of callers that wait for an unresponsive target. The admin API has few
   * threads.
   */
  private static final int MAX_WAITING = 6;

  /** The maximum number of hung threads. */
  private static final int MAX_ABANDONED = 256;

  /** Is told ten times a second how long a request has taken, and throws to abandon it. */
  interface Watcher {
    void waited(Duration time);
  }

  private final String target;
  private final AtomicInteger abandoned = new AtomicInteger();
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile long answeredAtNanos;

  TargetCalls(String target) {
    this.answeredAtNanos = System.nanoTime();
    this.target = target;
  }

  <T> T call(Supplier<T> request, Watcher watcher) {
    if (abandoned.get() >= MAX_ABANDONED) {
      throw unresponsive();
    }
    long began = System.nanoTime();
    Worker thread = new Worker("backup-target");
    CompletableFuture<T> answer = thread.submit(request::get);
    thread.finish();
    try {
      while (!answer
          .handle((result, failure) -> true)
          .completeOnTimeout(false, STEP_MILLIS, TimeUnit.MILLISECONDS)
          .join()) {
        watcher.waited(Duration.ofNanos(System.nanoTime() - began));
      }
      answeredAtNanos = System.nanoTime();
      return answer.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    } finally {
      if (!answer.isDone()) {
        abandoned.incrementAndGet();
        answer
            .whenComplete((result, failure) -> abandoned.decrementAndGet())
            .exceptionally(FaultHandler::endOfChain);
      }
    }
  }

  /** For requests that somebody waits for: a failure that comes at once is tried a few times. */
  Repository.Retry interactive() {
    return new Repository.Retry() {
      @Override
      public <T> T call(Supplier<T> request) {
        long end = System.nanoTime() + SLOW.toNanos();
        for (int attempt = 1; ; attempt++) {
          try {
            return callInteractively(request);
          } catch (TargetException e) {
            if (!e.isTransient() || attempt == ATTEMPTS || System.nanoTime() - end > 0) {
              throw e;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50L * attempt));
          }
        }
      }
    };
  }

  private <T> T callInteractively(Supplier<T> request) {
    boolean isOneTooMany = waiting.incrementAndGet() > MAX_WAITING;
    try {
      return call(
          request,
          time -> {
            // Once a request was abandoned, the target is known to hang.
            boolean isSilent =
                System.nanoTime() - answeredAtNanos > SLOW.toNanos()
                    && (time.compareTo(SLOW) > 0 || abandoned.get() > 0);
            if (time.compareTo(INTERACTIVE_TIMEOUT) > 0 || (isOneTooMany && isSilent)) {
              throw TargetException.refused(silence());
            }
          });
    } finally {
      waiting.decrementAndGet();
    }
  }

  TargetException unresponsive() {
    return TargetException.transientFailure(silence());
  }

  private String silence() {
    return "target '" + target + "' doesn't answer; check its server and the network";
  }
}
