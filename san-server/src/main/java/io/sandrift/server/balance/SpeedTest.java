package io.sandrift.server.balance;

import io.sandrift.load.task.Worker;
import io.sandrift.server.store.DiskExercise;
import io.sandrift.volume.balance.ServerReport.Speed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one part busy for a moment, and notes how much it has done in all. Safe for all threads.
 */
final class SpeedTest {

  private static final Logger LOG = LoggerFactory.getLogger(SpeedTest.class);

  private static final int LANES = 4;
  private static final long LENGTH_NANOS = Duration.ofMillis(1500).toNanos();
  private static final long LOOK_NANOS = Duration.ofMillis(10).toNanos();

  /** A sleeping thread that wakes this late has seen the whole process stand still. */
  private static final long STALL_NANOS = Duration.ofMillis(100).toNanos();

  /** One of several threads' work. */
  interface Exercise {
    void run(int lane, BooleanSupplier goesOn) throws IOException;
  }

  /**
   * @param hasStalled whether the process stood still for over a tenth of the test
   */
  private record Result(double rate, double stepRate, boolean hasStalled, long atNanos) {
    double age() {
      return (System.nanoTime() - atNanos) / 1e9;
    }
  }

  /** A part that hangs keeps the threads of one test, and gets no more. */
  private final AtomicInteger threads = new AtomicInteger();

  private final LongAdder steps = new LongAdder();
  private volatile boolean hasFailed;
  private volatile @Nullable Result result;

  /**
   * Begins a test, unless one is under way.
   *
   * @param counters of the part's work; the one that grows most counts
   * @param then runs at its end, or at once if none begins
   */
  void begin(Exercise exercise, Supplier<List<Long>> counters, Runnable then) {
    if (!threads.compareAndSet(0, LANES + 1)) {
      then.run();
      return;
    }
    hasFailed = false;
    steps.reset();
    long end = System.nanoTime() + LENGTH_NANOS;
    Worker worker = new Worker("speed-test", LANES + 1);
    worker
        .submit(() -> watch(counters, end))
        .whenComplete(
            (done, failure) -> {
              then.run();
              threads.decrementAndGet();
            });
    IntStream.range(0, LANES).forEach(lane -> worker.execute(() -> run(exercise, lane, end)));
    worker.finish();
  }

  private void run(Exercise exercise, int lane, long end) {
    try {
      exercise.run(
          lane,
          () -> {
            steps.increment();
            return end - System.nanoTime() > 0;
          });
    } catch (IOException | RuntimeException e) {
      hasFailed = true;
      LOG.debug("A speed test has failed: {}", e.toString());
    } finally {
      threads.decrementAndGet();
    }
  }

  private void watch(Supplier<List<Long>> counters, long end) {
    List<Long> before = counters.get();
    long began = System.nanoTime();
    long now = began;
    long stalled = 0;
    do {
      LockSupport.parkNanos(LOOK_NANOS);
      long slept = System.nanoTime() - now;
      stalled += slept > STALL_NANOS ? slept : 0;
      now += slept;
    } while (end - now > 0);
    if (!hasFailed) {
      result =
          new Result(
              growth(before, counters.get()) * 1e9 / (now - began),
              steps.sum() * 1e9 / (now - began),
              10 * stalled > now - began,
              now);
    }
  }

  /** The most that any of the counters has grown. */
  static long growth(List<Long> before, List<Long> after) {
    return IntStream.range(0, Math.min(before.size(), after.size()))
        .mapToLong(i -> after.get(i) - before.get(i))
        .reduce(0, Math::max);
  }

  /** Null before the first test, and after a stall: that is the server's fault, not the disk's. */
  @Nullable Speed ofDisk() {
    Result last = result;
    return last == null || last.hasStalled
        ? null
        : new Speed(
            last.rate,
            Math.min(last.rate, DiskExercise.ACCESSES_OF_A_STEP * last.stepRate),
            last.age());
  }

  /** Null before the first test; 0 after a stall. */
  @Nullable Speed ofServer() {
    Result last = result;
    return last == null ? null : new Speed(last.hasStalled ? 0 : last.rate, last.age());
  }
}
