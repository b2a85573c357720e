package io.sandrift.server.hosting.snapshot;

import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;

/**
 * Decides when a lineage (a volume with its snapshots and clones) is due for garbage collection,
 * which frees the data that no volume or snapshot reads. Does no I/O; times are in nanoseconds.
 */
final class SnapshotGcTimes {

  /** Other servers may still send writes and copies that are older than a change. */
  static final Duration FOLLOW_UP = Duration.ofSeconds(30);

  /**
   * Clones overwrite data that only they still referred to, and no change notification reports
   * that.
   */
  static final Duration ROUTINE = Duration.ofMinutes(5);

  private final MergeDelay delay = new MergeDelay();
  private long ended = -1;
  private int mapVersion = -1;
  private boolean needsFollowUp;
  private long next;

  boolean isDue(Lineage lineage, int newestMapVersion, long now) {
    long endedNow = ended(lineage);
    if (endedNow != ended) {
      next = now;
      needsFollowUp = true;
    } else if (newestMapVersion != mapVersion && next - now > FOLLOW_UP.toNanos()) {
      next = now + FOLLOW_UP.toNanos();
    }
    ended = endedNow;
    mapVersion = newestMapVersion;
    return now - next >= 0;
  }

  /**
   * @param isComplete whether it has left nothing undone
   */
  void passed(boolean isComplete, long now) {
    next = now + (needsFollowUp || !isComplete ? FOLLOW_UP : ROUTINE).toNanos();
    needsFollowUp = false;
  }

  MergeDelay delay() {
    return delay;
  }

  boolean needsFollowUp() {
    return needsFollowUp;
  }

  /** How many views were deleted so far. */
  static long ended(Lineage lineage) {
    return lineage.made() - live(lineage);
  }

  /** How many views exist. */
  static long live(Lineage lineage) {
    return lineage.branches().stream().filter(branch -> branch.volume() != null).count()
        + lineage.points().stream()
            .filter(point -> point.state() != SnapshotPoint.State.NAMELESS)
            .count();
  }
}
