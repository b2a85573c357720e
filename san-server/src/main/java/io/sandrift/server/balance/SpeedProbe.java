package io.sandrift.server.balance;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the speed of a disk or a network link, by keeping it busy for a moment and reading its
 * counters before and after. Thread-safe.
 *
 * @param <C> the counters
 */
final class SpeedProbe<C> {

  private static final Logger LOG = LoggerFactory.getLogger(SpeedProbe.class);

  static final int LANES = 4;

  /**
   * How long a probe measures. Its first steps, which make the scratch file or the connection, may
   * take as long again.
   */
  static final Duration LENGTH = Duration.ofMillis(1500);

  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  /** A sleeping thread that wakes this late has seen the whole process stand still. */
  private static final long STALL_NANOS = Duration.ofMillis(100).toNanos();

  /** After a probe that takes all its steps, no other begins for this long. */
  private static final long COOLDOWN_NANOS = Duration.ofSeconds(10).toNanos();

  /** The work that each of the probe's threads does. */
  interface Workload {
    void run(int lane, BooleanSupplier takesAStep) throws IOException;
  }

  /**
   * @param hasStalled whether the process stood still for over a tenth of a probe's full length
   * @param wasDisturbed see {@link MeasurementInterference}
   */
  record Result<C>(
      C before, C after, double seconds, boolean hasStalled, boolean wasDisturbed, long atNanos) {
    double age() {
      return (System.nanoTime() - atNanos) / 1e9;
    }
  }

  private record Start<C>(C counters, long atNanos) {}

  private final long lengthNanos;
  private final int mostSteps;

  /**
   * The running threads. A disk or link that hangs keeps the threads of one probe, and gets no
   * more.
   */
  private final AtomicInteger threads = new AtomicInteger();

  private final AtomicInteger steps = new AtomicInteger();
  private volatile @Nullable Start<C> start;
  private volatile boolean hasFailed;
  private volatile @Nullable Result<C> result;

  /**
   * A probe ends after that time or that many steps, whichever comes first. The time begins anew
   * when the first step has ended, which also made a file or a connection.
   */
  SpeedProbe(Duration length, int mostSteps) {
    this.lengthNanos = length.toNanos();
    this.mostSteps = mostSteps;
  }

  /**
   * Begins a probe, unless one is in progress or has run too recently. One thread at a time calls
   * it.
   *
   * @param isDisturbed is polled while the probe runs
   * @param then runs at its end, or at once if none begins
   */
  void begin(Workload exercise, Supplier<C> counters, BooleanSupplier isDisturbed, Runnable then) {
    if (threads.get() > 0 || isCoolingDown()) {
      then.run();
      return;
    }
    start = new Start<>(counters.get(), System.nanoTime());
    threads.set(LANES + 1);
    hasFailed = false;
    steps.set(0);
    Worker worker = new Worker("speed-probe", LANES + 1);
    worker
        .submit(() -> watch(counters, isDisturbed))
        .whenComplete(
            (done, failure) -> {
              threads.decrementAndGet();
              then.run();
            })
        .exceptionally(FaultHandler::endOfChain);
    IntStream.range(0, LANES).forEach(lane -> worker.execute(() -> run(exercise, lane, counters)));
    worker.finish();
  }

  /** The master repeats its order until it has the result, which must not begin another probe. */
  private boolean isCoolingDown() {
    long rest = COOLDOWN_NANOS / mostSteps * Math.min(mostSteps, steps.get());
    return start != null && nanosSinceStart() < Math.max(2 * lengthNanos, rest);
  }

  private long nanosSinceStart() {
    return System.nanoTime() - Objects.requireNonNull(start).atNanos;
  }

  private void run(Workload exercise, int lane, Supplier<C> counters) {
    try {
      exercise.run(lane, () -> takeAStep(counters));
    } catch (IOException | RuntimeException e) {
      FaultHandler.reportIfBug("A speed probe", e);
      hasFailed = true;
      LOG.debug("A speed probe has failed: {}", e.toString());
    } finally {
      threads.decrementAndGet();
    }
  }

  private boolean takeAStep(Supplier<C> counters) {
    if (nanosSinceStart() >= lengthNanos) {
      return false;
    }
    int step = steps.incrementAndGet();
    if (step == LANES + 1) {
      start = new Start<>(counters.get(), System.nanoTime());
    }
    return step <= mostSteps;
  }

  private void watch(Supplier<C> counters, BooleanSupplier isDisturbed) {
    long now = System.nanoTime();
    long stalled = 0;
    boolean wasDisturbed = false;
    do {
      LockSupport.parkNanos(POLL_NANOS);
      long slept = System.nanoTime() - now;
      stalled += slept > STALL_NANOS ? slept : 0;
      now += slept;
      wasDisturbed |= isDisturbed.getAsBoolean();
    } while (nanosSinceStart() < lengthNanos && threads.get() > 1);
    Start<C> from = Objects.requireNonNull(start);
    C after = counters.get();
    now = System.nanoTime();
    if (!hasFailed) {
      double seconds = Math.max(1, now - from.atNanos) / 1e9;
      result =
          new Result<>(
              from.counters, after, seconds, 10 * stalled > lengthNanos, wasDisturbed, now);
    }
  }

  /** Null before the first probe that didn't fail. */
  @Nullable Result<C> result() {
    return result;
  }

  /** The most that any of the counters has grown. */
  static long growth(List<Long> before, List<Long> after) {
    return IntStream.range(0, Math.min(before.size(), after.size()))
        .mapToLong(i -> after.get(i) - before.get(i))
        .reduce(0, Math::max);
  }
}
