package io.sandrift.load.task;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A periodic task that repeats only while there is work, and wakes no thread otherwise. Created by
 * {@link Worker#whileNeeded}. Thread-safe.
 */
public final class OnDemandTask {
  private final Worker worker;
  private final Supplier<Duration> pause;
  private final BooleanSupplier task;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  OnDemandTask(Worker worker, Supplier<Duration> pause, BooleanSupplier task) {
    this.worker = worker;
    this.pause = pause;
    this.task = task;
  }

  /** Announces work: the task runs after this call, within one pause. */
  public void wake() {
    if (!isScheduled.get() && !isScheduled.getAndSet(true)) {
      worker.after(pause.get(), this::run);
    }
  }

  private void run() {
    isScheduled.set(false);
    boolean isNeeded = true;
    try {
      isNeeded = !worker.isClosed() && task.getAsBoolean();
    } finally {
      if (isNeeded) {
        wake();
      }
    }
  }
}
