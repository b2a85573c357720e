package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Splits long loops into short time slices, since all replicated writes wait while one slice runs.
 * The loops run in the order in which they were added.
 *
 * <p>A slice grows with the time that it has waited to run. Otherwise a busy event loop would need
 * a minute to tick thousands of replicas once, and their unfinished work would keep it busy.
 */
public final class TimeSlicer {

  /** A slice gets its usual steps once for each such wait. They take a small part of that time. */
  private static final long WAIT_PER_SLICE = Duration.ofMillis(10).toNanos();

  private static final int MAX_GROWTH = 32;

  /**
   * A slice ends after this time, however few steps it has made. A starved server would otherwise
   * answer no lease request during the many seconds that it needs to begin hundreds of takeovers.
   */
  private static final long MAX_DURATION = Duration.ofMillis(100).toNanos();

  /** The clock is read once in so many steps, since most steps cost little more than that. */
  private static final int STEPS_PER_CHECK = 8;

  private final int stepsPerSlice;
  private final Executor nextTurn;
  private final LongSupplier nanoTime;
  private final Queue<BooleanSupplier> loops = new ArrayDeque<>();

  /** Whether a slice is running, or is due. */
  private boolean isBusy;

  /**
   * @param nextTurn runs a task in a later turn, after what has arrived meanwhile
   */
  public TimeSlicer(int stepsPerSlice, Executor nextTurn, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.stepsPerSlice = stepsPerSlice;
    this.nextTurn = nextTurn;
  }

  /** Visits the items that the collection has now. */
  public <T> void forEach(Collection<T> items, Consumer<T> visit) {
    Iterator<T> left = new ArrayList<>(items).iterator();
    repeat(
        () -> {
          if (!left.hasNext()) {
            return false;
          }
          visit.accept(left.next());
          return true;
        });
  }

  /**
   * Repeats a step until it returns false. Begins at once, unless an earlier loop is unfinished.
   */
  void repeat(BooleanSupplier step) {
    loops.add(step);
    if (!isBusy) {
      slice(0);
    }
  }

  public boolean isBusy() {
    return isBusy;
  }

  private void slice(long waitedNanos) {
    long limit = stepsPerSlice * Math.max(1, Math.min(MAX_GROWTH, waitedNanos / WAIT_PER_SLICE));
    long beganAt = nanoTime.getAsLong();
    isBusy = true;
    try {
      for (int step = 1; step <= limit && !loops.isEmpty(); step++) {
        if (!loops.element().getAsBoolean()) {
          loops.remove();
        }
        if (step % STEPS_PER_CHECK == 0 && nanoTime.getAsLong() - beganAt > MAX_DURATION) {
          break;
        }
      }
    } finally {
      // A step that throws must not end all later loops.
      isBusy = !loops.isEmpty();
      if (isBusy) {
        long endedAt = nanoTime.getAsLong();
        nextTurn.execute(() -> slice(nanoTime.getAsLong() - endedAt));
      }
    }
  }
}
