package io.sandrift.load.task;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long this process's event loops wait for a processor, and tells failure detectors
 * how far to stretch their timeouts. Linux counts that wait for each thread, whether other
 * processes or a cgroup's quota cause it. The {@link StealTime} of a virtual machine is added.
 * Linux doesn't count a wait for a disk or the network, or a stopped process, so those are noticed
 * as quickly as ever. Safe for all threads.
 *
 * <p>See docs/decisions/0023-overload-slows-down.md.
 */
public final class ProcessorLag {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessorLag.class);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** This process's lag. */
  public static final ProcessorLag SYSTEM = start();

  /**
   * How long this process has waited for a processor in all, in seconds.
   *
   * @param queued behind other threads or a CPU limit; each interval counts the event loop that
   *     waited longest
   * @param stolen because the hypervisor ran something else
   */
  public record Waits(double queued, double stolen) {
    public static final Waits NONE = new Waits(0, 0);
  }

  private final Queue<WatchedThread> threads = new ConcurrentLinkedQueue<>();
  private volatile int stretch = 1;
  private volatile Waits waits = Waits.NONE;

  // Owned by the measuring thread.
  private final StealTime steal = new StealTime(Path.of("/proc/stat"));
  private final StretchRule rule = new StretchRule();
  private long measuredAt = System.nanoTime();

  private ProcessorLag() {}

  private static ProcessorLag start() {
    ProcessorLag lag = new ProcessorLag();
    RunningClock.THREAD.every(INTERVAL, lag::measure);
    return lag;
  }

  /** The factor for timeouts: 1 unless this process is short of processor time. */
  public int stretch() {
    return stretch;
  }

  /** The totals since the start. */
  public Waits waits() {
    return waits;
  }

  /** Whether this process is short of processor time. */
  public boolean isLagging() {
    return StretchLevels.isLagging(stretch);
  }

  /** Measures the calling thread until it ends. Does nothing on systems without such figures. */
  public void watchThisThread() {
    try {
      threads.add(new WatchedThread());
    } catch (IOException e) {
      LOG.debug("The waits for a processor can't be measured: {}", e.getMessage());
    }
  }

  private void measure() {
    threads.removeIf(thread -> !thread.measure());
    long now = System.nanoTime();
    long longest = threads.stream().mapToLong(thread -> thread.waited).max().orElse(0);
    long interval = now - measuredAt;
    double stolenShare = steal.nextShare(interval);
    stretch = rule.next(interval, longest, stolenShare);
    Waits before = waits;
    waits = new Waits(before.queued + longest / 1e9, before.stolen + stolenShare * interval / 1e9);
    measuredAt = now;
  }

  /**
   * A thread's scheduler statistics: time on a processor, time waiting for one, and time slices.
   */
  private static final class WatchedThread {
    private final Thread thread = Thread.currentThread();
    private final RandomAccessFile statistics;
    private final byte[] line = new byte[96];
    private long total = -1;

    /** Nanoseconds between the last two measurements. */
    long waited;

    WatchedThread() throws IOException {
      statistics = new RandomAccessFile("/proc/thread-self/schedstat", "r");
    }

    /** Returns false, and closes the file, if the thread has ended. */
    boolean measure() {
      try {
        if (thread.isAlive()) {
          statistics.seek(0);
          int length = Math.max(0, statistics.read(line));
          String[] fields = new String(line, 0, length, StandardCharsets.US_ASCII).split(" ", -1);
          long now = fields.length > 1 ? Long.parseLong(fields[1]) : 0;
          waited = total < 0 ? 0 : now - total;
          total = now;
          return true;
        }
      } catch (IOException | NumberFormatException e) {
        LOG.debug("The waits of thread {} can't be read: {}", thread.getName(), e.getMessage());
      }
      close();
      return false;
    }

    private void close() {
      try {
        statistics.close();
      } catch (IOException e) {
        LOG.debug("The statistics of thread {} can't be closed", thread.getName(), e);
      }
    }
  }
}
