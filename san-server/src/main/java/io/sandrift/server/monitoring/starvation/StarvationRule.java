package io.sandrift.server.monitoring.starvation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a series of readings whether a server is short of processor time or is swapping.
 * Using much processor time is no evidence; only waiting for it is. Pure; for one thread.
 */
final class StarvationRule {

  /** A shortage must have lasted for this many of the last {@link #WINDOW_SECONDS}. */
  private static final double RAISE_SECONDS = 7;

  /** It is over when it has lasted for fewer than this many of them. */
  private static final double CLEAR_SECONDS = 3;

  private static final double WINDOW_SECONDS = 10;

  /** Pauses are counted for longer, since they may be many seconds apart. */
  private static final double PAUSE_WINDOW_SECONDS = 30;

  private static final double MIN_PAUSE_SECONDS = 0.5;
  private static final double MIN_TOTAL_PAUSE_SECONDS = 3;

  /** The share of the time in which the server must wait for a processor. */
  private static final double MIN_WAITING = 0.5;

  /** For so long after its start, Java compiles, and takes all the processor time that it gets. */
  private static final double WARM_UP_SECONDS = 120;

  /** During the warm-up, waiting counts only if the server gets less than this. */
  private static final double WARM_UP_CORES = 0.1;

  private static final double MIN_FAULTS_PER_SECOND = 50;
  private static final double MIN_MEMORY_STALL = 0.1;

  /** The time between two readings. */
  private record Interval(StarvationReading from, StarvationReading to, boolean isWarmingUp) {

    double seconds() {
      return to.at() - from.at();
    }

    double growth(ToDoubleFunction<StarvationReading> counter) {
      return Math.max(0, counter.applyAsDouble(to) - counter.applyAsDouble(from));
    }

    double rate(ToDoubleFunction<StarvationReading> counter) {
      return growth(counter) / seconds();
    }

    boolean isSwapping() {
      return rate(each -> each.paging().majorFaults()) >= MIN_FAULTS_PER_SECOND
          && (to.paging().swappedBytes() > 0
              || rate(each -> each.stalls().memory()) >= MIN_MEMORY_STALL);
    }

    /** A server that runs longer than it waits under its limit is merely busy. */
    boolean isThrottled() {
      return waitsCount()
          && rate(each -> each.throttling().periods()) >= MIN_WAITING
          && rate(each -> each.throttling().waited())
              >= Math.max(MIN_WAITING, rate(StarvationReading::used));
    }

    /**
     * Without the cgroup's figures, threads that wait for each other look the same. That is the
     * likely cause if the server itself uses half of the processors.
     */
    boolean isCrowdedOut(int processors) {
      return waitsCount()
          && rate(waiting(to)) >= MIN_WAITING
          && (hasCgroupStalls(to) || rate(StarvationReading::used) < processors / 2.0);
    }

    boolean isStolenFrom() {
      return waitsCount() && rate(each -> each.waits().stolen()) >= MIN_WAITING;
    }

    private boolean waitsCount() {
      return !isWarmingUp || rate(StarvationReading::used) < WARM_UP_CORES;
    }
  }

  private final Deque<Interval> intervals = new ArrayDeque<>();
  private final double startedAt;
  private final int processors;
  private StarvationReading last;
  private @Nullable String verdict;

  /**
   * @param first taken when the server began to serve
   * @param processors how many the server may use
   */
  StarvationRule(StarvationReading first, int processors) {
    this.processors = processors;
    this.startedAt = first.at();
    this.last = first;
  }

  /** Says what the server lacks and what to do, to follow its name; empty if it lacks nothing. */
  Optional<String> next(StarvationReading now) {
    if (now.at() > last.at()) {
      intervals.add(new Interval(last, now, now.at() - startedAt < WARM_UP_SECONDS));
      last = now;
      intervals.removeIf(each -> now.at() - each.to().at() >= PAUSE_WINDOW_SECONDS);
      verdict = judge();
    }
    return Optional.ofNullable(verdict);
  }

  private @Nullable String judge() {
    List<Interval> recent =
        intervals.stream().filter(each -> last.at() - each.to().at() < WINDOW_SECONDS).toList();
    if (lasts(recent, Interval::isSwapping)) {
      return "is swapping: it reads %.0f pages of its memory back each second. Free memory on its machine, or raise its memory limit"
          .formatted(rate(recent, each -> each.paging().majorFaults()));
    }
    if (lasts(recent, Interval::isThrottled)) {
      return "is short of processor time: its CPU limit holds it to %.2f cores. Raise or remove the limit of its container or service"
          .formatted(rate(recent, StarvationReading::used));
    }
    if (lasts(recent, Interval::isStolenFrom)) {
      return "is short of processor time: the hypervisor withholds its processors %.0f %% of the time. Reserve cores for its virtual machine, or raise that machine's CPU limit"
          .formatted(100 * Math.min(1, rate(recent, each -> each.waits().stolen())));
    }
    if (lasts(recent, each -> each.isCrowdedOut(processors))) {
      return "is short of processor time: it waits for a processor %.0f %% of the time. Stop or move other programs on its machine, or reserve cores for it"
          .formatted(100 * Math.min(1, rate(recent, waiting(last))));
    }
    List<Double> pauses =
        intervals.stream()
            .map(each -> each.growth(StarvationReading::paused))
            .filter(seconds -> seconds >= MIN_PAUSE_SECONDS)
            .toList();
    double paused = pauses.stream().mapToDouble(Double::doubleValue).sum();
    // One pause is over by the time that the server can report it.
    if (pauses.size() < 2 || paused < MIN_TOTAL_PAUSE_SECONDS) {
      return null;
    }
    return "is short of processor time: it keeps pausing, lately for %.0f s in all. %s"
        .formatted(
            paused,
            rate(recent, each -> each.stalls().machine()) >= MIN_WAITING
                ? "Stop or move other programs on its machine, or reserve cores for it"
                : "If it runs in a virtual machine, reserve cores and memory for that");
  }

  /** Some kernels report them only with psi=1, and none does before Linux 5.13. */
  private static boolean hasCgroupStalls(StarvationReading reading) {
    return reading.stalls().cgroup() > 0;
  }

  /** The best counter of the wait for a processor that this system has. */
  private static ToDoubleFunction<StarvationReading> waiting(StarvationReading reading) {
    return hasCgroupStalls(reading)
        ? each -> each.stalls().cgroup()
        : each -> each.waits().queued();
  }

  private boolean lasts(List<Interval> recent, Predicate<Interval> shortage) {
    return recent.stream().filter(shortage).mapToDouble(Interval::seconds).sum()
        >= (verdict == null ? RAISE_SECONDS : CLEAR_SECONDS);
  }

  private static double rate(List<Interval> some, ToDoubleFunction<StarvationReading> counter) {
    return some.stream().mapToDouble(each -> each.growth(counter)).sum()
        / some.stream().mapToDouble(Interval::seconds).sum();
  }
}
