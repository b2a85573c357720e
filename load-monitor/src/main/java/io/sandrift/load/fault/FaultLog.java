package io.sandrift.load.fault;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Counts faults, and keeps the first and the latest ones. The first is usually the cause, and a
 * task that fails every second must not push it out. Safe for all threads.
 */
final class FaultLog {
  static final int MAX_FIRST = 10;
  static final int MAX_LATEST = 10;

  /** The JVM reuses the object of a frequent exception, so the same object counts again later. */
  static final Duration SAME_FAULT_WINDOW = Duration.ofSeconds(1);

  /** The fault's own time is the wall clock's, which may be set back or forward. */
  private record Entry(Fault fault, long nanos) {}

  private final LongSupplier nanoTime;
  private final List<Entry> kept = new ArrayList<>();
  private long count;

  FaultLog(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns nothing for an exception that another handler has just reported on its way up. */
  @SuppressWarnings("ReferenceEquality")
  synchronized Optional<Fault> add(Instant time, String thread, String work, Throwable exception) {
    long now = nanoTime.getAsLong();
    if (kept.stream()
        .filter(entry -> now - entry.nanos() < SAME_FAULT_WINDOW.toNanos())
        .anyMatch(entry -> entry.fault().exception() == exception)) {
      return Optional.empty();
    }
    Fault fault = new Fault(++count, time, thread, work, exception);
    if (kept.size() == MAX_FIRST + MAX_LATEST) {
      kept.remove(MAX_FIRST);
    }
    kept.add(new Entry(fault, now));
    return Optional.of(fault);
  }

  synchronized void clear() {
    kept.clear();
    count = 0;
  }

  synchronized long count() {
    return count;
  }

  /** The oldest first. */
  synchronized List<Fault> kept() {
    return kept.stream().map(Entry::fault).toList();
  }
}
