package io.sandrift.load.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts every unexpected exception of this process, so that no bug ends as just a line in
 * the log. Safe for all threads.
 *
 * <p>Exceptions arrive from workers, from threads that die, from {@link #guarded} timers of event
 * loops, from the libraries that call our code ({@link LibraryFaults}), and from code that catches
 * everything in order to continue. The state is static because the JVM and the libraries offer only
 * hooks for the whole process.
 */
public final class FaultHandler {

  /**
   * The environment variable that names a file to which each fault is appended. The tests set it,
   * and so learn of faults in all processes that they start, even in those that they kill.
   */
  public static final String FILE_VARIABLE = "SANDRIFT_FAULT_FILE";

  private static final Logger LOG = LoggerFactory.getLogger(FaultHandler.class);
  private static final @Nullable String FILE = System.getenv(FILE_VARIABLE);
  private static final FaultLog FAULTS = new FaultLog(System::nanoTime);

  /**
   * The unchecked exceptions of these packages mean a programming error. Failures of disks, peers
   * and ZooKeeper have checked types or types of our own.
   */
  private static final Set<String> PACKAGES_OF_BUGS =
      Set.of("java.lang", "java.util", "java.nio", "java.time", "io.netty.util");

  private FaultHandler() {}

  /**
   * Reports an exception that no code expected, unless it only means that the server is stopping.
   *
   * @param work what failed, such as "Freeing slots". It appears in an alert, so it must hold no
   *     secret
   */
  public static void report(String work, Throwable exception) {
    if (isFromClosedCurator(unwrapped(exception))) {
      LOG.debug("{} has ended, since the server is stopping", work, exception);
      return;
    }
    Optional<Fault> fault =
        FAULTS.add(Instant.now(), Thread.currentThread().getName(), work, unwrapped(exception));
    if (fault.isPresent()) {
      appendToFile(fault.get());
      LOG.error("{} failed unexpectedly; please report this internal error", work, exception);
    }
  }

  /**
   * Reports an exception only if it is a programming error, and returns whether it is. This is for
   * code that catches everything because it expects disks, peers or ZooKeeper to fail.
   */
  public static boolean reportIfBug(String work, Throwable exception) {
    boolean isBug = isBug(exception);
    if (isBug) {
      report(work, exception);
    }
    return isBug;
  }

  /** Whether an exception is a programming error, such as a null pointer or a broken assertion. */
  public static boolean isBug(Throwable exception) {
    Throwable cause = unwrapped(exception);
    return cause instanceof Error
        || (cause instanceof RuntimeException
            && PACKAGES_OF_BUGS.contains(cause.getClass().getPackageName())
            && !isFromClosedCurator(cause));
  }

  /** Reports the exception that has ended a thread. It is the JVM's default handler. */
  public static void threadDied(Thread thread, Throwable exception) {
    report("Thread " + thread.getName(), exception);
  }

  /**
   * Wraps a task for an event loop's timer. Netty would keep its exception in a future that nobody
   * reads, and would never repeat the task.
   */
  public static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (Throwable e) {
        report("A timer on thread " + Thread.currentThread().getName(), e);
      }
    };
  }

  /**
   * Ends a chain of futures whose result nobody reads, as in {@code
   * answer.thenAccept(this::use).exceptionally(FaultHandler::endOfChain)}. A bug in any of its
   * stages would otherwise leave no trace.
   */
  @SuppressWarnings("TypeParameterUnusedInFormals") // always null, which fits any future
  public static <T> @Nullable T endOfChain(Throwable failure) {
    if (isBug(failure)) {
      report("An asynchronous step on thread " + Thread.currentThread().getName(), failure);
    }
    return null;
  }

  /** How many faults this process has had. */
  public static long count() {
    return FAULTS.count();
  }

  /** The first and the latest faults of this process, the oldest first. */
  public static List<Fault> kept() {
    return FAULTS.kept();
  }

  /** Lets the next test in this process begin without the faults that one has expected. */
  static void clear() {
    FAULTS.clear();
  }

  /** The failure itself, without the wrappers that futures add. */
  public static Throwable unwrapped(Throwable exception) {
    Throwable cause = exception.getCause();
    boolean isWrapper =
        exception instanceof CompletionException || exception instanceof ExecutionException;
    return isWrapper && cause != null ? unwrapped(cause) : exception;
  }

  /**
   * While a server stops, Curator refuses calls with an {@link IllegalStateException}. Only new
   * requests get its subclass {@code CuratorClosedException}; those in flight get various messages.
   */
  private static boolean isFromClosedCurator(Throwable exception) {
    return exception instanceof IllegalStateException
        && classThatThrew(exception).startsWith("org.apache.curator.");
  }

  /** The name of the class that has thrown an exception, or "" if it has no stack trace. */
  static String classThatThrew(Throwable exception) {
    StackTraceElement[] trace = exception.getStackTrace();
    return trace.length > 0 ? trace[0].getClassName() : "";
  }

  private static void appendToFile(Fault fault) {
    if (FILE == null) {
      return;
    }
    String entry = "Process " + ProcessHandle.current().pid() + ", " + fault.describe();
    // One write, so that the entries of several processes don't mix.
    try (OutputStream file = new FileOutputStream(FILE, true)) {
      file.write(entry.getBytes(UTF_8));
    } catch (IOException e) {
      LOG.warn("{} names a file that can't be written: {}", FILE_VARIABLE, e.toString());
    }
  }
}
