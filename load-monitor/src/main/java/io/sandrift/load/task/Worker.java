package io.sandrift.load.task;

import io.sandrift.load.fault.FaultHandler;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs background tasks on a named thread, at once, after a delay, or repeatedly. Safe for all
 * threads.
 *
 * <ul>
 *   <li>A task that throws is reported to the {@link FaultHandler}. It affects no other task, and
 *       not its own repetition.
 *   <li>After {@link #close}, tasks are dropped, so callers need not care whether the server stops.
 *   <li>At most {@link #MAX_QUEUED} tasks may wait. Beyond that, a fault is reported, and {@link
 *       #submit} fails. Tasks without a future are still run, since nobody would notice their loss.
 *   <li>Its queue, delays and failures are counted in {@link WorkerStats}.
 *   <li>The thread is never interrupted, because Java would close any file that it is using.
 * </ul>
 */
public final class Worker implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  /** Far more than any load causes; a producer that reaches it lacks a limit of its own. */
  static final int MAX_QUEUED = 100_000;

  private final String name;
  private final WorkerStats stats;

  /** The lag by which repeated tasks are deferred; always 1 unless the worker is deferrable. */
  private final IntSupplier stretch;

  private final ScheduledExecutorService executor;
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicBoolean isOverflowReported = new AtomicBoolean();
  private volatile boolean isClosed;

  /** One thread, which starts with the first task and runs tasks in order. */
  public Worker(String name) {
    this(name, 1);
  }

  /** Several threads, whose tasks may overlap. */
  public Worker(String name, int threads) {
    this(name, threads, () -> 1);
  }

  Worker(String name, int threads, IntSupplier stretch) {
    this.name = name;
    this.stretch = stretch;
    this.stats = WorkerStats.of(name);
    this.executor = daemons(name, threads, stats);
  }

  /**
   * Runs on the given executor, such as one in virtual time, and shuts it down when closed. Its
   * figures are not shown.
   */
  public Worker(ScheduledExecutorService executor) {
    this.name = "without a name";
    this.stats = new WorkerStats();
    this.stretch = () -> 1;
    this.executor = executor;
  }

  /**
   * One thread, whose repeated tasks run less often while the process lags; see {@link Deferral}.
   */
  public static Worker deferrable(String name) {
    return new Worker(name, 1, ProcessorLag.SYSTEM::stretch);
  }

  private static ScheduledExecutorService daemons(String name, int count, WorkerStats stats) {
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(count, Daemons.named(name, count)) {
          @Override
          protected void beforeExecute(Thread thread, Runnable task) {
            if (task instanceof Delayed due) {
              stats.began(Math.max(0, -due.getDelay(TimeUnit.MICROSECONDS)));
            }
          }
        };
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.setRemoveOnCancelPolicy(true);
    return executor;
  }

  @Override
  public void execute(Runnable task) {
    offer(task);
  }

  /** Queues a task, and returns false if the worker takes no more. */
  public boolean offer(Runnable task) {
    try {
      checkQueue();
      enqueue(guarded(task));
      return true;
    } catch (RejectedExecutionException closed) {
      return false;
    }
  }

  /**
   * Queues a task for its result. The future fails with what the task throws, or with {@link
   * RejectedExecutionException} if the queue is full, or the worker closes first.
   */
  public <T> CompletableFuture<T> submit(Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      if (!checkQueue()) {
        throw overflow();
      }
      enqueue(() -> complete(result, task));
    } catch (RejectedExecutionException refused) {
      result.completeExceptionally(refused);
    }
    return result;
  }

  /** Queues a task without a result; the future fails in the same cases. */
  public CompletableFuture<?> submit(Runnable task) {
    return submit(
        () -> {
          task.run();
          return true;
        });
  }

  /** Returns whether the queue is below its limit. Reports each overflow once. */
  private boolean checkQueue() {
    if (queued.get() < MAX_QUEUED) {
      return true;
    }
    if (!isOverflowReported.getAndSet(true)) {
      FaultHandler.report("Queueing a task for worker " + name, overflow());
    }
    return false;
  }

  private RejectedExecutionException overflow() {
    return new RejectedExecutionException(MAX_QUEUED + " tasks already wait for worker " + name);
  }

  private void enqueue(Runnable task) {
    addQueued(1);
    try {
      executor.execute(
          () -> {
            addQueued(-1);
            task.run();
          });
    } catch (RejectedExecutionException closed) {
      addQueued(-1);
      throw closed;
    }
  }

  private void addQueued(int change) {
    stats.addQueued(change);
    if (queued.addAndGet(change) == 0) {
      isOverflowReported.set(false);
    }
  }

  private <T> void complete(CompletableFuture<T> result, Callable<T> task) {
    try {
      if (isClosed) {
        throw new RejectedExecutionException("the server is stopping");
      }
      if (!result.isCancelled()) {
        T value = task.call();
        stats.succeeded();
        result.complete(value);
      }
    } catch (Throwable e) {
      // The caller may have stopped waiting, or may take any failure for one of a disk or a peer.
      if (!isClosed) {
        stats.failed();
        FaultHandler.reportIfBug("A task on thread " + Thread.currentThread().getName(), e);
      }
      result.completeExceptionally(e);
    }
  }

  /** Runs a task once, later. The future is cancelled already if the worker takes no more. */
  public Future<?> after(Duration delay, Runnable task) {
    return scheduled(() -> executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Repeats a task, with a pause before each run, until the future is cancelled. */
  public Future<?> every(Duration pause, Runnable task) {
    return every(pause, pause, task);
  }

  /** Repeats a task, with a separate delay before the first run. */
  public Future<?> every(Duration first, Duration pause, Runnable task) {
    return scheduled(
        () ->
            executor.scheduleWithFixedDelay(
                repeated(task), first.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Starts a task once in each period, however long its runs take. */
  public Future<?> atRate(Duration period, Runnable task) {
    return scheduled(
        () ->
            executor.scheduleAtFixedRate(
                repeated(task), period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS));
  }

  /**
   * Repeats a task only while there is work, from each {@link OnDemandTask#wake} on.
   *
   * @param pause before each run
   * @param round returns whether another run is needed; a run that throws is repeated
   */
  public OnDemandTask whileNeeded(Duration pause, BooleanSupplier round) {
    return whileNeeded(() -> pause, round);
  }

  /** Repeats a task only while there is work, with a pause that may change. */
  public OnDemandTask whileNeeded(Supplier<Duration> pause, BooleanSupplier round) {
    Deferral deferral = new Deferral(stretch);
    return new OnDemandTask(this, pause, () -> !deferral.isDue() || round.getAsBoolean());
  }

  /** Whether the worker takes no more tasks. Long tasks ask this between their steps. */
  public boolean isClosed() {
    return executor.isShutdown();
  }

  /** Drops all tasks that have not begun. Doesn't wait for a task that is running. */
  @Override
  public void close() {
    isClosed = true;
    executor.shutdown();
  }

  /** Takes no more tasks and drops the delayed ones, but still runs those that are due. */
  public void finish() {
    executor.shutdown();
  }

  /**
   * Waits for the thread's end after {@link #close} or {@link #finish}; false if it is still
   * running.
   */
  public boolean awaitEnd(Duration timeout) {
    try {
      return executor.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static Future<?> scheduled(Supplier<Future<?>> scheduling) {
    try {
      return scheduling.get();
    } catch (RejectedExecutionException closed) {
      Future<?> never = new CompletableFuture<>();
      never.cancel(false);
      return never;
    }
  }

  private Runnable repeated(Runnable task) {
    Deferral deferral = new Deferral(stretch);
    Runnable guarded = guarded(task);
    return () -> {
      if (deferral.isDue()) {
        guarded.run();
      }
    };
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        if (!isClosed) {
          task.run();
          stats.succeeded();
        }
      } catch (Throwable e) {
        if (isClosed) {
          LOG.debug("A task failed while its thread was closing", e);
        } else {
          stats.failed();
          FaultHandler.report("A task on thread " + Thread.currentThread().getName(), e);
        }
      }
    };
  }
}
