package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.store.space.StoreUsage;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decides whether the garbage collection of a lineage (a volume with its snapshots and clones) may
 * wait. A schedule replaces its oldest snapshot again and again. One pass for several of them reads
 * and rewrites each stripe unit's records only once, and doesn't copy blocks that were overwritten
 * meanwhile. Does no I/O; times are in nanoseconds.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
final class MergeDelay {
  static final Duration MAX_DELAY = Duration.ofMinutes(2);

  /** The lineage may grow by this share of a disk's free space between two passes. */
  private static final double MAX_GROWTH = 0.1;

  private long views;
  private long usedBytes;
  private boolean isGrowing;

  private long viewsAtPass = Long.MAX_VALUE;
  private long grownBytes;
  private long passedAt;

  /**
   * Notes the lineage's state; called every few seconds.
   *
   * @param liveViews how many volumes, snapshots and clones it has
   * @param bytes its space on this server
   */
  void observe(long liveViews, long bytes) {
    views = liveViews;
    isGrowing = bytes > usedBytes;
    grownBytes += Math.max(0, bytes - usedBytes);
    usedBytes = bytes;
  }

  /**
   * Whether a pass that is due may wait. It may not after a deletion without a replacement, since
   * somebody probably wants that space; nor once hosts have stopped writing.
   *
   * @param disks those that have the lineage
   */
  boolean mayWait(long now, Supplier<List<StoreUsage>> disks) {
    return views >= viewsAtPass
        && isGrowing
        && now - passedAt < MAX_DELAY.toNanos()
        && disks.get().stream().allMatch(this::hasSpareSpace);
  }

  /**
   * Notes the end of a pass, which began with the state that was last observed.
   *
   * @param bytes the space that the lineage takes now
   */
  void passed(long now, long bytes) {
    viewsAtPass = views;
    usedBytes = bytes;
    grownBytes = 0;
    passedAt = now;
  }

  private boolean hasSpareSpace(StoreUsage disk) {
    return disk.hasAmpleSpace() && grownBytes < MAX_GROWTH * (disk.free() - disk.reclaiming());
  }
}
