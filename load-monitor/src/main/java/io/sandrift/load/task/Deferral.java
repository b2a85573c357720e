package io.sandrift.load.task;

import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Skips some runs of a periodic task while the process is short of processor time, so that hosts'
 * commands get that time. The task's timer keeps its period, so the normal rate returns as soon as
 * the lag ends. Not for leases, heartbeats or the copying of repairs. For one thread at a time.
 */
public final class Deferral {
  /** At least one of this many runs takes place. Load samples must be less than 8 s apart. */
  static final int MAX_FACTOR = 4;

  private final IntSupplier stretch;
  private int skipped;

  /** Follows this process's {@link ProcessorLag}. */
  public Deferral() {
    this(ProcessorLag.SYSTEM::stretch);
  }

  Deferral(IntSupplier stretch) {
    this.stretch = stretch;
  }

  /** Returns whether the scheduled run should take place, or else be skipped. */
  public boolean isDue() {
    skipped = skipped + 1 < factor() ? skipped + 1 : 0;
    return skipped == 0;
  }

  /** The pause for a task that schedules its own next run. On any thread. */
  public Duration lengthen(Duration pause) {
    return pause.multipliedBy(factor());
  }

  private int factor() {
    return 1 + (stretch.getAsInt() - 1) * (MAX_FACTOR - 1) / (StretchLevels.MAX - 1);
  }
}
