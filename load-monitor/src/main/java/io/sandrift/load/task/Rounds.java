package io.sandrift.load.task;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A task that repeats while there is work, and wakes no thread otherwise. Made by {@link
 * Worker#whileNeeded}. Safe for all threads.
 */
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

  /** Announces work: a round begins after this call, within one pause. */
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
