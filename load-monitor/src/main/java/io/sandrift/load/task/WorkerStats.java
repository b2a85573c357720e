package io.sandrift.load.task;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the queued tasks, delays and failures of all {@link Worker}s of one name since this
 * process started. Thread-safe.
 */
public final class WorkerStats {

  private static final Map<String, WorkerStats> BY_NAME = new ConcurrentSkipListMap<>();

  /**
   * The figures at one moment.
   *
   * @param queued the tasks that were given to run at once, and have not begun
   * @param tasks how many tasks have begun
   * @param delaySeconds how late they began, in all
   * @param lastDelaySeconds how late the latest one began
   * @param lastSuccessMillis when a task last returned, since 1970; 0 for never
   * @param lastFailureMillis when a task last threw an exception, likewise
   */
  public record Snapshot(
      String name,
      long queued,
      long tasks,
      double delaySeconds,
      double lastDelaySeconds,
      long lastSuccessMillis,
      long lastFailureMillis) {}

  private final AtomicLong queued = new AtomicLong();
  private final AtomicLong tasks = new AtomicLong();
  private final AtomicLong delayMicros = new AtomicLong();
  private volatile long lastDelayMicros;
  private volatile long lastSuccessMillis;
  private volatile long lastFailureMillis;

  WorkerStats() {}

  static WorkerStats of(String name) {
    return BY_NAME.computeIfAbsent(name, first -> new WorkerStats());
  }

  /** The figures of all workers, by name. */
  public static List<Snapshot> all() {
    return BY_NAME.entrySet().stream()
        .map(each -> each.getValue().snapshot(each.getKey()))
        .toList();
  }

  private Snapshot snapshot(String name) {
    return new Snapshot(
        name,
        queued.get(),
        tasks.get(),
        delayMicros.get() / 1e6,
        lastDelayMicros / 1e6,
        lastSuccessMillis,
        lastFailureMillis);
  }

  void addQueued(int change) {
    queued.addAndGet(change);
  }

  void began(long lateMicros) {
    tasks.incrementAndGet();
    delayMicros.addAndGet(lateMicros);
    lastDelayMicros = lateMicros;
  }

  void succeeded() {
    lastSuccessMillis = System.currentTimeMillis();
  }

  void failed() {
    lastFailureMillis = System.currentTimeMillis();
  }
}
