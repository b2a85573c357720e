package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a store's file system has free space beyond the reserve. The reserve is kept for
 * the extent index, the embedded ZooKeeper and the logs. Safe for all threads; callers pass the
 * time as {@link System#nanoTime}.
 *
 * <p>Every write asks, so the answer is cached: for a second at most, and never long enough for
 * writes to reach the reserve.
 */
public final class DiskSpace {

  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

  /** Upper bound of the write rate, in bytes a nanosecond. */
  private static final int FASTEST = 8;

  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Minimum time between checks, used near and within the reserve. */
  private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final FileLayer layer;
  private final Path directory;
  private final long reserveBytes;
  private final AtomicLong nextRefresh = new AtomicLong();

  /** The free space beyond the reserve; negative if the reserve itself is in use. */
  private volatile long freeBytes;

  /** Whether the log's last message said that the disk is full. */
  private volatile boolean hasLoggedFull;

  public DiskSpace(FileLayer layer, Path directory, long reserveBytes, long now) {
    this.layer = layer;
    this.directory = directory;
    this.reserveBytes = reserveBytes;
    refresh(now);
  }

  /**
   * An out-of-space error that Sandrift has detected itself. The operating system's can be
   * recognized only by its message.
   */
  public static final class OutOfSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    public OutOfSpaceException(String message) {
      super(message);
    }
  }

  /** Whether a write has failed for lack of space. */
  public static boolean isOutOfSpace(Exception failure) {
    String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    return failure instanceof OutOfSpaceException
        || message.contains("no space left")
        || message.contains("quota exceeded");
  }

  /** Whether something may be written that takes space. */
  public boolean hasFreeSpace(long now) {
    return freeBytes(now) > 0;
  }

  /**
   * Whether more than half of the reserve is there, for writes that may or may not need new space.
   */
  public boolean hasHalfTheReserve(long now) {
    return freeBytes(now) > -reserveBytes / 2;
  }

  /**
   * Whether more than a quarter of the reserve is there, for writes that free more than they take.
   */
  public boolean hasAQuarterOfTheReserve(long now) {
    return freeBytes(now) > -reserveBytes / 4 * 3;
  }

  /** The last result of {@link #hasFreeSpace}. */
  public boolean hadFreeSpace() {
    return freeBytes > 0;
  }

  private long freeBytes(long now) {
    long due = nextRefresh.get();
    if (now - due >= 0 && nextRefresh.compareAndSet(due, now + LONGEST_NANOS)) {
      refresh(now);
    }
    return freeBytes;
  }

  /** Asks the file system now. */
  public void refresh(long now) {
    long found;
    try {
      found = layer.usableBytes(directory) - reserveBytes;
    } catch (IOException e) {
      LOG.warn("the free space of {} is not known; it counts as full", directory, e);
      found = 0;
    }
    freeBytes = found;
    nextRefresh.set(now + Math.max(SHORTEST_NANOS, Math.min(LONGEST_NANOS, found / FASTEST)));
    if (found <= 0 && !hasLoggedFull) {
      hasLoggedFull = true;
      LOG.warn(
          "the disk of {} is full but for the reserve of {} MiB (store.reserve): what takes space"
              + " is refused until there is more",
          directory,
          reserveBytes >> 20);
    } else if (found > reserveBytes / 8 && hasLoggedFull) {
      // Not at once, as it may go up and down by a few blocks many times a second.
      hasLoggedFull = false;
      LOG.info("the disk of {} has free space again: {} MiB", directory, found >> 20);
    }
  }
}
