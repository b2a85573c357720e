package io.sandrift.load.idle;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work that repeats for as long as there is any, and wakes no thread otherwise. Safe for all
 * threads.
 */
public final class Rounds {
  private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);

  private final ScheduledExecutorService thread;
  private final Supplier<Duration> pause;
  private final BooleanSupplier round;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /**
   * @param thread its shutdown ends the rounds; if it is a pool, rounds may overlap
   * @param pause before each round
   * @param round returns whether another is needed; one that throws is logged and repeated
   */
  public Rounds(ScheduledExecutorService thread, Duration pause, BooleanSupplier round) {
    this(thread, () -> pause, round);
  }

  /** The same with a pause that changes. */
  public Rounds(ScheduledExecutorService thread, Supplier<Duration> pause, BooleanSupplier round) {
    this.thread = thread;
    this.pause = pause;
    this.round = round;
  }

  /** There may be work: a round begins after this call, within one pause. */
  public void wake() {
    if (isScheduled.get() || isScheduled.getAndSet(true)) {
      return;
    }
    try {
      thread.schedule(this::run, pause.get().toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("The thread has ended; no more rounds");
    }
  }

  private void run() {
    isScheduled.set(false);
    try {
      if (thread.isShutdown() || !round.getAsBoolean()) {
        return;
      }
    } catch (Throwable e) {
      LOG.error("A round on thread {} failed; it is repeated", Thread.currentThread().getName(), e);
    }
    wake();
  }
}
