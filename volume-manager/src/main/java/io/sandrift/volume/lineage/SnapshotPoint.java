package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;

/**
 * A point in time in a volume's history: a snapshot, or a deleted snapshot that is still the origin
 * of another branch.
 *
 * @param volume the volume that the snapshot belongs to, even after rollbacks
 * @param schedule the schedule that took the snapshot, and will delete it; empty if a user took it
 * @param coordinator while the snapshot is being taken, the ZooKeeper session of the server that
 *     takes it
 */
public record SnapshotPoint(
    long number,
    long branch,
    VolumeId volume,
    String name,
    Instant taken,
    long sizeBytes,
    State state,
    boolean isPublished,
    String schedule,
    long coordinator) {

  /** What the snapshots of backups and standbys have in place of a schedule's name. */
  public static final String BACKUP = "backup";

  /** What the recovery points of mirrors have in place of a schedule's name. */
  public static final String MIRROR = "mirror";

  static boolean isBackupOrMirror(String schedule) {
    return schedule.equals(BACKUP) || schedule.equals(MIRROR);
  }

  public boolean isOfBackupOrMirror() {
    return isBackupOrMirror(schedule);
  }

  SnapshotPoint with(State newState, boolean published) {
    return new SnapshotPoint(
        number, branch, volume, name, taken, sizeBytes, newState, published, schedule, 0);
  }

  SnapshotPoint ownedByUser() {
    return new SnapshotPoint(
        number, branch, volume, name, taken, sizeBytes, state, isPublished, "", coordinator);
  }

  SnapshotPoint nameless() {
    return new SnapshotPoint(
        number, branch, volume, "", taken, sizeBytes, State.NAMELESS, false, "", 0);
  }

  public enum State {
    /** The snapshot is being taken, or the server that was taking it has died. */
    TAKING,
    READY,
    /** Deleted as a snapshot, and kept for a branch that began from it. */
    NAMELESS
  }
}
