package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;

/**
 * The limits on the size of a lineage (a volume with its snapshots and clones), which keep it
 * within one znode even with the longest names.
 *
 * <p>The snapshots of backups and mirrors don't count against the limits for users, and have a
 * reserve beyond them. Otherwise one more snapshot of a user would stop a backup or a failover.
 */
public final class LineageLimits {
  /** The limit on the snapshots that users and their schedules keep of one volume. */
  public static final int MAX_SNAPSHOTS = 512;

  /** The limit on the snapshots, clones and rollbacks that users keep in one lineage. */
  public static final int MAX_ENTRIES = 4096;

  /** The limit on all entries. The reserve holds a day's recovery points of 64 related volumes. */
  public static final int MAX_ENTRIES_WITH_RESERVE = MAX_ENTRIES + 64 * 24;

  private LineageLimits() {}

  /** How many of a volume's snapshots count against {@link #MAX_SNAPSHOTS}. */
  public static long usersSnapshots(Lineage lineage, VolumeId volume) {
    return lineage.points().stream()
        .filter(point -> point.volume().equals(volume) && !point.isOfBackupOrMirror())
        .filter(point -> point.state() != SnapshotPoint.State.NAMELESS)
        .count();
  }

  /** How many branches and points count against {@link #MAX_ENTRIES}. */
  public static long usersEntries(Lineage lineage) {
    return allEntries(lineage)
        - lineage.points().stream().filter(SnapshotPoint::isOfBackupOrMirror).count();
  }

  /** How many count against {@link #MAX_ENTRIES_WITH_RESERVE}. */
  public static int allEntries(Lineage lineage) {
    return lineage.branches().size() + lineage.points().size();
  }

  /** Refuses a lineage in which a user has just added a snapshot beyond the limits. */
  static Lineage requireForUsers(Lineage lineage, Volume volume) {
    if (usersSnapshots(lineage, volume.id()) > MAX_SNAPSHOTS) {
      throw new LineageException(
          LineageException.Reason.REFUSED,
          "volume '%s' has %d snapshots, which is the limit; delete some first"
              .formatted(volume.name(), MAX_SNAPSHOTS));
    }
    return requireEntries(lineage, volume);
  }

  /** The same after a clone or a rollback. */
  static Lineage requireEntries(Lineage lineage, Volume volume) {
    if (usersEntries(lineage) > MAX_ENTRIES) {
      throw LineageException.atLimit(
          "volume '%s' and those that share its data have %d snapshots, clones and rollbacks, which is the limit; delete some first"
              .formatted(volume.name(), MAX_ENTRIES));
    }
    return requireWithReserve(lineage, volume);
  }

  static Lineage requireWithReserve(Lineage lineage, Volume volume) {
    if (allEntries(lineage) > MAX_ENTRIES_WITH_RESERVE) {
      throw LineageException.atLimit(
          "volume '%s' and those that share its data have %d snapshots, clones, rollbacks and recovery points, which is the limit; delete some first"
              .formatted(volume.name(), MAX_ENTRIES_WITH_RESERVE));
    }
    return lineage;
  }
}
