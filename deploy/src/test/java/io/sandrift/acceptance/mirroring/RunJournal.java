package io.sandrift.acceptance.mirroring;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The record of one seed of a search: its steps, its counts, and the first failure in any of its
 * threads, which ends the others' waits. Safe for all threads.
 */
public final class RunJournal {
  /** Nothing has to make progress under faults, so this counts from their end at the earliest. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  interface Task {
    void run() throws Exception;
  }

  private final List<String> lines = new ArrayList<>();
  private final Map<String, Integer> faults = new TreeMap<>();
  private final Map<String, Integer> switches = new TreeMap<>();
  private final Map<String, Integer> steps = new TreeMap<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile long faultsEnd = System.nanoTime();

  public synchronized void note(String text) {
    lines.add(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + text);
  }

  /** Counts a fault that has hit something. */
  public synchronized void countFault(Object kind, String where) {
    note("fault " + kind + ": " + where);
    faults.merge(kind.toString(), 1, Integer::sum);
  }

  /** Counts a change of the active site, after its contents were checked. */
  public synchronized void countSwitch(String kind) {
    switches.merge(kind, 1, Integer::sum);
  }

  public synchronized void countStep(String kind) {
    steps.merge(kind, 1, Integer::sum);
  }

  void allowFaults(Duration time) {
    faultsEnd = System.nanoTime() + time.toNanos();
  }

  boolean areFaultsAllowed() {
    return System.nanoTime() < faultsEnd && !failure.isDone();
  }

  /** Runs a task in a thread of its own. The future never fails; the run does. */
  CompletableFuture<Void> start(String name, Task task) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (Exception | AssertionError e) {
            fail(name, e);
          } finally {
            ended.complete(null);
          }
        };
    Thread thread = new Thread(guarded, name);
    thread.setDaemon(true);
    thread.start();
    return ended;
  }

  void fail(String who, Throwable cause) {
    if (failure.complete(new AssertionError(who + ": " + cause.getMessage(), cause))) {
      note("FAILED: " + who + ": " + cause);
    }
  }

  @Nullable Throwable failure() {
    return failure.getNow(null);
  }

  /** Ends the calling thread's work if another thread has failed. */
  void requireNoFailure() {
    if (failure.isDone()) {
      throw new CancellationException("the run has failed");
    }
  }

  /** Polls a condition in the calling thread. */
  public void await(String what, Callable<Boolean> condition) throws Exception {
    long began = System.nanoTime();
    requireNoFailure();
    while (!condition.call()) {
      requireNoFailure();
      if (System.nanoTime() > Math.max(began, faultsEnd) + TIMEOUT.toNanos()) {
        throw new AssertionError(
            "waited in vain, for %d s without faults: %s".formatted(TIMEOUT.toSeconds(), what));
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
  }

  public synchronized List<String> lines() {
    return List.copyOf(lines);
  }

  public synchronized String counts() {
    return "%d faults %s%n  %d switches %s%n  %d other steps %s"
        .formatted(sum(faults), faults, sum(switches), switches, sum(steps), steps);
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
