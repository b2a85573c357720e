package io.sandrift.server.replication;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.sandrift.load.fault.FaultHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes all work on a server's replicas, using one lock and one event loop thread. A
 * <em>turn</em> is one task that runs under the lock. Work submitted to the thread after the server
 * has stopped is dropped.
 *
 * <p>The loop's own thread runs timers and resyncs. <em>Borrowed threads</em> take the lock
 * themselves for the requests that they have received, since handing a write to another thread and
 * back costs as much as the write. They are the sessions' event loops, and those that serve other
 * servers' replicas. A borrowed thread never blocks on the lock: after a short spin, its work goes
 * to the loop's thread instead.
 *
 * <p>Turns only make decisions. Slow work, such as sending and storing, runs {@link #afterTurn}, on
 * all threads in parallel. A thread first runs the turns for everything that it has received, and
 * then does the slow work in one batch. This keeps code and data in the processor's caches.
 */
final class ReplicaLoop {

  /**
   * Spins this often for a turn. That takes some microseconds: longer than a request's turn,
   * shorter than a thread switch.
   */
  private static final int SPINS = 256;

  /** The limit on deferred tasks, since each may hold a write's data. */
  static final int MAX_DEFERRED = 64;

  private final EventExecutor loop;
  private final ReentrantLock turn = new ReentrantLock();
  private final FastThreadLocal<Driver> drivers;

  /**
   * @param borrowedLoop returns the calling thread's executor if that thread may be borrowed
   */
  ReplicaLoop(EventExecutor loop, Supplier<Optional<? extends Executor>> borrowedLoop) {
    this.loop = loop;
    this.drivers =
        new FastThreadLocal<>() {
          @Override
          protected Driver initialValue() {
            return new Driver(loop.inEventLoop(), borrowedLoop.get().orElse(null));
          }
        };
  }

  /** Runs the work at once if this thread has or gets a turn, else {@link #soon}. */
  boolean run(Runnable work) {
    if (turn.isHeldByCurrentThread()) {
      work.run();
      return true;
    }
    return drivers.get().takeTurn(work) || soon(work);
  }

  /** Runs the work in a later turn, on the loop's thread; false if that has ended. */
  boolean soon(Runnable work) {
    try {
      loop.execute(() -> run(work));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * An executor that returns work to the calling thread, so that a request that waits for the disk
   * wakes no other thread. Work runs in a later turn, after the input that this thread has received
   * so far; or on the loop's thread, if this one gets no turn. No order is kept.
   */
  Executor here() {
    return drivers.get();
  }

  /** The same for work that holds a buffer. If the server has stopped, {@code ifDropped} runs. */
  Executor hereOr(Runnable ifDropped) {
    Driver driver = drivers.get();
    return work -> driver.execute(work, ifDropped);
  }

  /** Runs the work after a pause, on the loop's thread; false if that has ended. */
  boolean after(Duration pause, Runnable work) {
    try {
      loop.schedule(FaultHandler.guarded(() -> run(work)), pause.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Runs the work on this thread after it has released the lock, in order; at once if it doesn't
   * hold the lock.
   */
  void afterTurn(Runnable work) {
    if (turn.isHeldByCurrentThread()) {
      drivers.get().due.add(work);
    } else {
      work.run();
    }
  }

  /** The state of one thread that takes turns. */
  private final class Driver implements Executor {
    private final boolean isLoop;

    /** Null unless the thread may be borrowed. */
    private final @Nullable Executor borrowed;

    /**
     * The work deferred until after the turn. It is queued, since each task may take another turn,
     * and recursion would go thousands deep.
     */
    private final Queue<Runnable> due = new ArrayDeque<>();

    private boolean isDoingDue;
    private boolean isDueScheduled;

    Driver(boolean isLoop, @Nullable Executor borrowed) {
      this.isLoop = isLoop;
      this.borrowed = borrowed;
    }

    /** On any thread. */
    @Override
    public void execute(Runnable work) {
      execute(work, () -> {});
    }

    void execute(Runnable work, Runnable ifDropped) {
      try {
        if (borrowed != null) {
          borrowed.execute(
              () -> {
                if (!run(work)) {
                  ifDropped.run();
                }
              });
          return;
        }
      } catch (RejectedExecutionException e) {
        // This thread's sessions have ended, but sessions of other threads may wait for the
        // same work.
      }
      if (!soon(work)) {
        ifDropped.run();
      }
    }

    boolean takeTurn(Runnable work) {
      if (!begin()) {
        return false;
      }
      try {
        work.run();
      } finally {
        turn.unlock();
        scheduleDue();
      }
      return true;
    }

    /**
     * Acquires the lock. Borrowed threads yield to the loop's thread, because it renews the leases.
     */
    private boolean begin() {
      for (int spin = 0; spin < SPINS && (isLoop || borrowed != null); spin++) {
        if (!turn.hasQueuedThreads() && turn.tryLock()) {
          return true;
        }
        Thread.onSpinWait();
      }
      if (isLoop) {
        turn.lock();
      }
      return isLoop;
    }

    private void scheduleDue() {
      if (isDoingDue || due.isEmpty()) {
        return;
      }
      if (due.size() >= MAX_DEFERRED) {
        doDue();
      } else if (!isDueScheduled) {
        isDueScheduled = true;
        try {
          (borrowed != null ? borrowed : loop).execute(this::doScheduled);
        } catch (RejectedExecutionException stopping) {
          doScheduled();
        }
      }
    }

    private void doScheduled() {
      isDueScheduled = false;
      doDue();
    }

    private void doDue() {
      isDoingDue = true;
      for (Runnable work = due.poll(); work != null; work = due.poll()) {
        try {
          work.run();
        } catch (RuntimeException | Error e) {
          FaultHandler.report("A replica's I/O", e);
        }
      }
      isDoingDue = false;
    }
  }
}
