package io.sandrift.volume.backup.transfer;

import io.sandrift.volume.backup.format.ForestWalk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An adaptive window of concurrent requests to a backup target. It runs tasks on other threads, and
 * hands their results to the calling thread in the order of submission. Used by one thread.
 *
 * <p>A distant target needs more concurrency. The window's size is six, plus the number of tasks
 * that have ended within the last four round trips. So it doubles until the link or the processors
 * are busy, and stays small on a slow link, where many concurrent requests would all time out.
 */
public final class RequestWindow implements ForestWalk.Reads, AutoCloseable {

  /** The maximum number of concurrent tasks. Each holds a few MiB. */
  public static final int MAX_TASKS = 64;

  private static final int MIN_TASKS = 6;

  /** All windows share the heap. None waits for this, so a target that hangs stops no other. */
  private static final Semaphore FURTHER_TASKS =
      new Semaphore((int) (Runtime.getRuntime().maxMemory() / (20 << 20)));

  private final Executor threads;
  private final long recentNanos;
  private final Deque<CompletableFuture<Runnable>> running = new ArrayDeque<>();
  private final Deque<Long> endedAtNanos = new ArrayDeque<>();
  private int wanted = MIN_TASKS;
  private int size = MIN_TASKS;

  public RequestWindow(Executor threads) {
    this(threads, Duration.ZERO);
  }

  /**
   * @param roundTrip the time of the target's quickest request
   */
  public RequestWindow(Executor threads, Duration roundTrip) {
    this.threads = threads;
    this.recentNanos = 4 * roundTrip.toNanos();
  }

  /** Starts a task, after waiting for a free slot. Throws what an earlier task has thrown. */
  @Override
  public <T> void submit(Supplier<T> task, Consumer<T> then) {
    while (running.size() >= size) {
      if (size < wanted && FURTHER_TASKS.tryAcquire()) {
        size++;
      } else {
        finishOldest();
        adapt();
      }
    }
    running.add(
        CompletableFuture.supplyAsync(task, threads)
            .thenApply(result -> () -> then.accept(result)));
  }

  private void adapt() {
    long now = System.nanoTime();
    endedAtNanos.add(now);
    while (!endedAtNanos.isEmpty()
        && (now - endedAtNanos.element() >= recentNanos
            || endedAtNanos.size() > MAX_TASKS - MIN_TASKS)) {
      endedAtNanos.remove();
    }
    wanted = Math.max(wanted - 1, MIN_TASKS + endedAtNanos.size());
    if (size > wanted) {
      size--;
      FURTHER_TASKS.release();
    }
  }

  public void submit(Runnable task) {
    submit(
        () -> {
          task.run();
          return true;
        },
        done -> {});
  }

  /** Waits for all tasks, and throws what one has thrown. */
  @Override
  public void drain() {
    while (!running.isEmpty()) {
      finishOldest();
    }
  }

  private void finishOldest() {
    try {
      running.remove().join().run();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Waits for the tasks that a failure has left behind, so that none outlives its transfer. */
  @Override
  public void close() {
    running.forEach(task -> task.handle((result, failure) -> true).join());
    running.clear();
    FURTHER_TASKS.release(size - MIN_TASKS);
    size = MIN_TASKS;
  }
}
