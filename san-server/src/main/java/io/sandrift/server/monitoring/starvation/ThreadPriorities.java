package io.sandrift.server.monitoring.starvation;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of all non-urgent threads once the server lags under a cgroup CPU limit, so
 * that leases and heartbeats run first. All threads that can run compete for the limit. So while
 * volumes open and the JIT compiler works, each step of a lease renewal would wait for several
 * periods of the limit. The leases would expire, and all hosts' commands would wait.
 *
 * <p>Only a privileged process could raise a priority again. So priorities change only if the
 * server is alone in its cgroup, where its threads yield to no other program.
 */
public final class ThreadPriorities {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadPriorities.class);

  private static final Duration PERIOD = Duration.ofSeconds(2);

  /**
   * The threads that keep their priority: those that carry leases and heartbeats, and Java's own,
   * which stop all others. Linux keeps 15 characters of a name. A new thread has its creator's
   * priority, so the threads that create urgent ones keep theirs too.
   */
  private static final Pattern URGENT =
      Pattern.compile(
          "(watch-)?(peer-repl|secondary)|peer-calls|splits|isolation|units|running-clock"
              + "|restart|.*-SendThread|.*-EventThrea|GC |G1 |VM ");

  private static final Pattern COMPILER = Pattern.compile("C[12] CompilerThre");

  /** A third of an urgent thread's weight. */
  private static final int OTHER_INCREMENT = 5;

  /** A tenth of the weight of those other threads. */
  private static final int COMPILER_INCREMENT = 15;

  /** Between two checks, which are 20 of the usual periods apart. */
  private static final int MIN_THROTTLED_PERIODS = 10;

  private static final int PRIO_PROCESS = 0;

  private final Path root;
  private final Scheduler scheduler;

  /** At the last check; 0 if the server did not lag then. */
  private long throttledPeriods;

  /** Changes the priorities of threads. */
  @FunctionalInterface
  interface Scheduler {
    /** Adds to the nice value of the thread with this id. */
    void lower(int thread, int increment);
  }

  /**
   * @param root the root of the file system
   */
  ThreadPriorities(Path root, Scheduler scheduler) {
    this.root = root;
    this.scheduler = scheduler;
  }

  /**
   * Watches this process.
   *
   * @param thread is closed once the priorities have been lowered
   */
  public static void watch(Worker thread) {
    ThreadPriorities priority = new ThreadPriorities(Path.of("/"), ThreadPriorities::renice);
    thread.every(
        PERIOD,
        () -> {
          if (priority.lowerIfThrottled(ProcessorLag.SYSTEM.isLagging())) {
            thread.close();
          }
        });
  }

  /** Returns whether nothing is left to do. */
  boolean lowerIfThrottled(boolean isLagging) {
    long before = throttledPeriods;
    throttledPeriods = isLagging ? new KernelCounters(root).periodsThrottledAlone() : 0;
    if (before == 0 || throttledPeriods - before < MIN_THROTTLED_PERIODS) {
      return false;
    }
    LOG.info(
        "This server lags under its CPU limit, so leases and heartbeats now go before its other threads, until it restarts");
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(root.resolve("proc/self/task"))) {
      for (Path thread : threads) {
        String name = KernelCounters.text(thread.resolve("comm"));
        if (!URGENT.matcher(name).lookingAt()) {
          scheduler.lower(
              Integer.parseInt(String.valueOf(thread.getFileName())),
              COMPILER.matcher(name).lookingAt() ? COMPILER_INCREMENT : OTHER_INCREMENT);
        }
      }
    } catch (IOException | LinkageError e) {
      LOG.debug("The threads keep their priorities: {}", e.toString());
    }
    return true;
  }

  /** On Linux, these calls concern one thread. */
  static void renice(int thread, int increment) {
    int nice = Calls.getpriority(PRIO_PROCESS, thread) + increment;
    if (Calls.setpriority(PRIO_PROCESS, thread, nice) != 0) {
      LOG.debug("Thread {} keeps its priority: errno {}", thread, Native.getLastError());
    }
  }

  private static final class Calls {
    static {
      Native.register(Calls.class, Platform.C_LIBRARY_NAME);
    }

    static native int getpriority(int which, int who);

    static native int setpriority(int which, int who, int nice);
  }
}
