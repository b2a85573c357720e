package io.sandrift.server.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Coalesces calls of an expensive asynchronous task, such as a sync. One run serves all callers of
 * the same batch of requests, and those that call during a run share the next one. So each caller
 * gets the result of a run that began after its call. Use it on the {@link ReplicaLoop}.
 */
final class BatchedTask {
  private final ReplicaLoop loop;
  private final Consumer<Consumer<Boolean>> work;
  private List<Consumer<Boolean>> waiting = new ArrayList<>();
  private boolean isRunning;

  /**
   * @param work reports once, on any thread, whether it has succeeded
   */
  BatchedTask(ReplicaLoop loop, Consumer<Consumer<Boolean>> work) {
    this.loop = loop;
    this.work = work;
  }

  void ask(Consumer<Boolean> then) {
    waiting.add(then);
    if (!isRunning) {
      isRunning = true;
      loop.here().execute(this::run);
    }
  }

  private void run() {
    List<Consumer<Boolean>> served = waiting;
    waiting = new ArrayList<>();
    Executor here = loop.here();
    loop.afterTurn(() -> work.accept(isDone -> here.execute(() -> ended(served, isDone))));
  }

  private void ended(List<Consumer<Boolean>> served, boolean isDone) {
    isRunning = !waiting.isEmpty();
    if (isRunning) {
      run();
    }
    served.forEach(then -> then.accept(isDone));
  }
}
