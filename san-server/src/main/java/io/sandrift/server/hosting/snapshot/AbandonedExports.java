package io.sandrift.server.hosting.snapshot;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Finds the temporary snapshots of exports that were killed. An export has no record in the
 * cluster, so only its iSCSI session shows that it still needs its snapshot. Used by one thread.
 */
public final class AbandonedExports {

  /** Longer than an export tries to log in, at first or after it has lost its connection. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Predicate<String> isUnused;
  private final LongSupplier nanoTime;
  private final Map<SnapshotPoint, Long> unusedSinceNanos = new HashMap<>();

  /**
   * @param isUnused whether all servers say that the iSCSI target of this name has no session
   */
  public AbandonedExports(Predicate<String> isUnused, LongSupplier nanoTime) {
    this.isUnused = isUnused;
    this.nanoTime = nanoTime;
  }

  static boolean isOfExport(SnapshotPoint snapshot) {
    return SnapshotName.isOfExport(snapshot.name());
  }

  /** Whether each call during the timeout has found the snapshot unused. May block. */
  boolean isAbandoned(Volume volume, SnapshotPoint snapshot) {
    if (snapshot.isPublished() && !isUnused.test(volume.targetName(snapshot.name()))) {
      unusedSinceNanos.remove(snapshot);
      return false;
    }
    long now = nanoTime.getAsLong();
    return now - unusedSinceNanos.computeIfAbsent(snapshot, first -> now) >= TIMEOUT.toNanos();
  }

  /** Forgets what was seen of all other snapshots. */
  void retain(Predicate<SnapshotPoint> watched) {
    unusedSinceNanos.keySet().removeIf(watched.negate());
  }
}
