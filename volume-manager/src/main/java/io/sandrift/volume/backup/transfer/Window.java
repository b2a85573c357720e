package io.sandrift.volume.backup.transfer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a few tasks at a time on other threads, and hands their results to the driving thread in the
 * order of submission. Used by one thread.
 */
public final class Window implements AutoCloseable {

  /** Each task holds a few MiB. */
  public static final int TASKS = 6;

  private final Executor threads;
  private final Deque<CompletableFuture<Runnable>> running = new ArrayDeque<>();

  public Window(Executor threads) {
    this.threads = threads;
  }

  /** Starts a task, after waiting for room. Throws what an earlier task has thrown. */
  public <T> void submit(Supplier<T> task, Consumer<T> then) {
    if (running.size() == TASKS) {
      finishOldest();
    }
    running.add(
        CompletableFuture.supplyAsync(task, threads)
            .thenApply(result -> () -> then.accept(result)));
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
  }
}
