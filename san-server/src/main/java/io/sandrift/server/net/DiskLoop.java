package io.sandrift.server.net;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.internal.ThreadExecutorMap;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.block.LoopDiskCalls;
import io.sandrift.server.block.LoopDiskCalls.Call;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Netty event loop that makes blocking disk calls on its own thread, and replaces that thread if
 * a call hangs. A hand-off to another thread costs more than a cached read or write, so it is made
 * only after a call has failed to return.
 *
 * <p>A <em>driver</em> thread runs the loop. It makes the {@link LoopDiskCalls} between two
 * iterations, when no handler is on its stack. Netty's own thread is only a watchdog: if two of its
 * checks find the same call, it starts a new driver. When the disk answers, the old driver posts
 * the call's result to the loop, and exits.
 *
 * <pre>
 *   driver 1   sockets, tasks, call, call ........................... posts "ended"
 *   watcher                          look      look, start driver 2
 *   driver 2                                       tasks, call, sockets, tasks, ...
 * </pre>
 *
 * <p>See docs/decisions/0002-io-on-the-event-loop.md.
 */
public final class DiskLoop extends SingleThreadIoEventLoop {

  private static final Logger LOG = LoggerFactory.getLogger(DiskLoop.class);

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** After this many checks without a call, the watcher sleeps until the next call. */
  private static final int IDLE_CHECKS = 4;

  /** The longest time for tasks before the sockets, which carry the leases, get their turn. */
  private static final long TASK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The same for calls. Else many slow ones, none of which hangs, would stop the loop. */
  private static final long CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A group of such loops. */
  public static class Group extends MultiThreadIoEventLoopGroup {
    /**
     * @param count 0 for two loops per processor
     */
    public Group(int count, ThreadFactory threads, IoHandlerFactory io) {
      super(count, threads, io);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
      return new DiskLoop(this, executor, io);
    }
  }

  /**
   * The call in progress. Whether the driver or the watcher clears it decides which thread
   * continues to run the loop.
   */
  private final AtomicReference<@Nullable Call> running = new AtomicReference<>();

  private volatile @Nullable Thread watcher;
  private volatile boolean isDriven;
  private volatile int idleChecks;
  private volatile String threadName = "";

  /** Made on first use. Guarded by this. */
  private int signal = -1;

  private final Queue<BooleanSupplier> polled = new ConcurrentLinkedQueue<>();

  // Owned by the driver.
  private final Queue<Call> calls = new ArrayDeque<>();

  private DiskLoop(Group group, Executor executor, IoHandlerFactory io) {
    super(group, executor, io);
  }

  /** The name of its drivers. */
  public String threadName() {
    return threadName;
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return thread instanceof Driver driver
        ? driver.drives(this)
        : super.inEventLoop(thread) && !isDriven;
  }

  @Override
  protected boolean hasTasks() {
    return !calls.isEmpty() || super.hasTasks();
  }

  @Override
  protected void run() {
    ioHandler().initialize();
    Thread self = Thread.currentThread();
    threadName = self.getName();
    self.setName("watch-" + threadName);
    watcher = self;
    isDriven = true;
    new Driver().start();
    while (isDriven) {
      checkDriver();
    }
  }

  private void checkDriver() {
    int idle = idleChecks + 1;
    idleChecks = idle;
    Call seen = running.get();
    if (seen == null && idle >= IDLE_CHECKS && polled.isEmpty()) {
      LockSupport.park();
      return;
    }
    // A driver that only waits for a processor gains nothing from a successor.
    long end = System.nanoTime() + CHECK_NANOS * ProcessorLag.SYSTEM.stretch();
    while (isDriven && end - System.nanoTime() > 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
    if (seen != null && running.compareAndSet(seen, null)) {
      LOG.debug("{} waits for a disk; a new thread takes its loop over", threadName);
      seen.leftBehind();
      new Driver().start();
    }
    pollAll();
  }

  private void drive() {
    Driver self = (Driver) Thread.currentThread();
    ProcessorLag.SYSTEM.watchThisThread();
    try {
      // Tasks come first: they send what other servers can work on during the calls.
      runAllTasks(TASK_NANOS);
      while (!isOver()) {
        runIo();
        runAllTasks(TASK_NANOS);
        // Twice, since the end of a call often brings the next one: a write, then its sync.
        for (int round = 0; round < 2; round++) {
          if (!makeCalls(self)) {
            return;
          }
        }
      }
    } finally {
      if (!self.isInCall) {
        self.isInCall = true; // the watcher is the loop's thread again
        isDriven = false;
        LockSupport.unpark(watcher);
      }
    }
  }

  private boolean isOver() {
    if (!isShuttingDown()) {
      return false;
    }
    ioHandler().prepareToDestroy();
    return calls.isEmpty() && confirmShutdown();
  }

  /** Makes the calls that wait now. Returns false if this driver has been replaced. */
  private boolean makeCalls(Driver self) {
    if (calls.isEmpty()) {
      return true;
    }
    long end = System.nanoTime() + CALL_NANOS;
    for (int left = calls.size(); left > 0 && end - System.nanoTime() > 0; left--) {
      if (!make(calls.remove(), self)) {
        return false;
      }
    }
    runAllTasks(TASK_NANOS);
    return true;
  }

  private boolean make(Call call, Driver self) {
    self.isInCall = true;
    running.set(call);
    wakeWatcher();
    call.run();
    if (running.compareAndSet(call, null)) {
      self.isInCall = false;
      safeExecute(() -> call.ended(false));
      return true;
    }
    try {
      execute(() -> call.ended(true));
    } catch (RejectedExecutionException stopped) {
      call.ended(true);
    }
    return false;
  }

  private void wakeWatcher() {
    int idle = idleChecks;
    if (idle > 0) {
      idleChecks = 0;
      if (idle >= IDLE_CHECKS) {
        LockSupport.unpark(watcher);
      }
    }
  }

  private synchronized int openSignal() {
    if (signal < 0 && isCompatible(EpollIoHandle.class)) {
      signal = LoopSignal.open(this, this::pollAll);
    }
    return signal;
  }

  private void pollAll() {
    polled.removeIf(task -> !task.getAsBoolean());
  }

  private final class Driver extends FastThreadLocalThread implements LoopDiskCalls {

    /** During a call the thread is no part of the loop. Once it is replaced, that lasts. */
    private boolean isInCall;

    Driver() {
      // Netty gives only the threads that it knows as event loops their own buffer caches.
      super(ThreadExecutorMap.apply(DiskLoop.this::drive, DiskLoop.this), threadName);
    }

    boolean drives(DiskLoop loop) {
      return loop.equals(DiskLoop.this) && !isInCall;
    }

    @Override
    public boolean isOpen() {
      return !isInCall && !isShuttingDown();
    }

    @Override
    public void add(Call call) {
      calls.add(call);
    }

    @Override
    public int signal() {
      return openSignal();
    }

    @Override
    public void poll(BooleanSupplier task) {
      polled.add(task);
    }
  }
}
