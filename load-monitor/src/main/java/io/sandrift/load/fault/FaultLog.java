package io.sandrift.load.fault;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts faults, and keeps the first and the latest ones. The first is usually the cause, and a
 * task that fails every second must not push it out. Safe for all threads.
 */
final class FaultLog {
  static final int MAX_FIRST = 10;
  static final int MAX_LATEST = 10;

  private final List<Fault> kept = new ArrayList<>();
  private long count;

  synchronized Fault add(Instant time, String thread, String work, Throwable exception) {
    Fault fault = new Fault(++count, time, thread, work, exception);
    if (kept.size() == MAX_FIRST + MAX_LATEST) {
      kept.remove(MAX_FIRST);
    }
    kept.add(fault);
    return fault;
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
    return List.copyOf(kept);
  }
}
