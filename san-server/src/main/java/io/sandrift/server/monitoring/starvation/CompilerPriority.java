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
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of the JIT compiler's threads once the server lags under a CPU limit. A new
 * kind of load keeps them busy for minutes, and each step of a command or a lease renewal would
 * wait behind them for the next period of the limit.
 *
 * <p>Only a privileged process could raise the priority again. So it is lowered only if the server
 * is alone in its cgroup, where the compiler yields to no other program.
 */
public final class CompilerPriority {
  private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);

  private static final Duration PERIOD = Duration.ofSeconds(2);

  /** Linux keeps 15 characters of a name. Further compiler threads inherit the priority. */
  private static final Pattern COMPILER = Pattern.compile("C[12] CompilerThre");

  /** This leaves a compiler thread a tenth of the weight of another thread. */
  private static final int NICE_INCREMENT = 10;

  private static final int PRIO_PROCESS = 0;

  private final Path root;
  private final IntConsumer lower;

  /**
   * @param root the root of the file system
   * @param lower lowers the priority of the thread with an id
   */
  CompilerPriority(Path root, IntConsumer lower) {
    this.root = root;
    this.lower = lower;
  }

  /**
   * Watches this process.
   *
   * @param thread is closed once the priority has been lowered
   */
  public static void watch(Worker thread) {
    CompilerPriority priority = new CompilerPriority(Path.of("/"), CompilerPriority::renice);
    thread.every(
        PERIOD,
        () -> {
          if (ProcessorLag.SYSTEM.stretch() > 1 && priority.lowerIfThrottled()) {
            thread.close();
          }
        });
  }

  /** Returns whether nothing is left to do. */
  boolean lowerIfThrottled() {
    if (!new KernelCounters(root).isThrottledAlone()) {
      return false;
    }
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(root.resolve("proc/self/task"))) {
      for (Path thread : threads) {
        if (COMPILER.matcher(KernelCounters.text(thread.resolve("comm"))).lookingAt()) {
          lower.accept(Integer.parseInt(String.valueOf(thread.getFileName())));
        }
      }
    } catch (IOException | LinkageError e) {
      LOG.debug("The compiler keeps its priority: {}", e.toString());
    }
    return true;
  }

  /** On Linux, these calls concern one thread; 0 is the caller. */
  static void renice(int thread) {
    int nice = Calls.getpriority(PRIO_PROCESS, 0) + NICE_INCREMENT;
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
