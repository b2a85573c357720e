package io.sandrift.server.store.file;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Makes one disk slow, for the demo. A system property names a marker file. While it exists, the
 * files of the store beneath its directory share ten reads or syncs a second. Without the property,
 * this costs nothing.
 */
public final class SimulatedSlowDisk {
  public static final String PROPERTY = "sandrift.slow-disk-marker";

  private static final @Nullable Path MARKER =
      Optional.ofNullable(System.getProperty(PROPERTY)).map(Path::of).orElse(null);
  private static final long ACCESS_NANOS = Duration.ofMillis(100).toNanos();
  private static final Semaphore TURN = new Semaphore(1, true);

  private static volatile long lookedAtNanos = System.nanoTime() - ACCESS_NANOS;
  private static volatile boolean isMarked;

  private SimulatedSlowDisk() {}

  static boolean holds(Path file) {
    return MARKER != null
        && isMarked(MARKER)
        && file.startsWith(MARKER.resolveSibling(""))
        && !file.resolveSibling("").endsWith("ledger");
  }

  /** Looks only now and then, or else the demo's other disks would be slower than real ones. */
  private static boolean isMarked(Path marker) {
    long now = System.nanoTime();
    if (now - lookedAtNanos >= ACCESS_NANOS) {
      isMarked = Files.exists(marker);
      lookedAtNanos = now;
    }
    return isMarked;
  }

  /** Waits as long as one access to the file takes. */
  static void access(Path file) {
    if (holds(file)) {
      TURN.acquireUninterruptibly();
      long end = System.nanoTime() + ACCESS_NANOS;
      while (end - System.nanoTime() > 0) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
      TURN.release();
    }
  }
}
