package io.sandrift.server.disks;

import io.sandrift.server.disks.MovePolicy.Health;
import io.sandrift.server.disks.MovePolicy.State;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the moves off one disk, as the {@link DiskMover} tracks it. Changed on the
 * mover's thread; all times are from the mover's clock.
 */
final class DiskMoveProgress {
  private static final Duration BACKOFF = Duration.ofSeconds(10);

  final int number;

  /** The lineages of which the disk has orphaned copies that must not be erased. */
  final Set<VolumeId> preserved = ConcurrentHashMap.newKeySet();

  /** The lineages that the pass has yet to finish. A pass of hours takes many time slices. */
  final Deque<VolumeId> pass = new ArrayDeque<>();

  State state = State.SERVING;
  boolean hasPassFailed;

  /** When a move last took partitions off the disk. */
  long relievedAt = Long.MIN_VALUE;

  /** Why copies can't leave the disk. */
  volatile @Nullable String problem;

  /** The open disk, if that is known to have no orphaned copies. */
  volatile @Nullable Disk swept;

  private long backoffUntil = Long.MIN_VALUE;
  private long outSince = Long.MAX_VALUE;

  DiskMoveProgress(int number) {
    this.number = number;
  }

  /**
   * @param disk null unless it works
   */
  Health observe(@Nullable Disk disk, long now, Duration timeout) {
    if (disk != null) {
      outSince = Long.MAX_VALUE;
      return disk.isSlow() ? Health.SLOW : Health.WELL;
    }
    swept = null;
    outSince = Math.min(outSince, now);
    return now - outSince < timeout.toNanos() ? Health.OUT : Health.OVERDUE;
  }

  void fail(String why, long now) {
    problem = why;
    backOff(now);
  }

  void backOff(long now) {
    backoffUntil = now + BACKOFF.toNanos();
  }

  boolean isBackingOff(long now) {
    return now < backoffUntil;
  }

  /** Makes the next time slice retry failed moves at once. */
  void retryNow() {
    backoffUntil = Long.MIN_VALUE;
    pass.clear();
  }
}
