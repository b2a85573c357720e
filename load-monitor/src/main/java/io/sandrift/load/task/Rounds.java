package io.sandrift.load.task;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A periodic task that repeats only while there is work, and wakes no thread otherwise. Created by {@link Worker#whileNeeded}. Thread-safe. */
public final class Rounds {
  private final Worker worker;
  private final Supplier<Duration> pause;
  private final BooleanSupplier round;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  Rounds(Worker worker, Supplier<Duration> pause, BooleanSupplier round) {
    this.worker = worker;
    this.pause = pause;
    this.round = round;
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
      isNeeded = !worker.isClosed() && round.getAsBoolean();
    } finally {
      if (isNeeded) {
        wake();
      }
    }
  }
}
