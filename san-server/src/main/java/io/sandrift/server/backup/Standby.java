package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A volume that follows another volume's backups, and is closed to hosts.
 *
 * @param source the id under which the target has the backups
 * @param applied the backup that its newest snapshot holds; null before the first is complete
 * @param job the only job that may write it; empty before the first
 * @param promoting whether it takes no more backups
 * @param failure why it couldn't look for, or apply, the newest backup; null if it could
 */
public record Standby(
    VolumeId volume,
    String target,
    String source,
    @Nullable Applied applied,
    String job,
    boolean promoting,
    BackupStatus.@Nullable Failure failure) {

  /**
   * A backup, and the local snapshot that equals it.
   *
   * @param losses the {@link LossStamp} under which the two are equal
   */
  public record Applied(
      String backup, Instant taken, @Nullable ObjectId top, String snapshot, long losses) {}

  /** Whether the target's newest backup must be applied, as it is new or the volume lost data. */
  boolean needs(Instant newest, long losses) {
    return applied == null
        || newest.isAfter(applied.taken())
        || (newest.equals(applied.taken()) && losses != applied.losses());
  }

  /** Whether it may differ from its backup. A promotion that has begun must be able to end. */
  boolean isInDoubt(long losses) {
    return !promoting && applied != null && applied.losses() != losses;
  }

  Standby having(Applied backup) {
    return promoting ? this : new Standby(volume, target, source, backup, job, false, null);
  }

  Standby failed(BackupStatus.@Nullable Failure latest) {
    return new Standby(volume, target, source, applied, job, promoting, latest);
  }

  Standby beingPromoted() {
    return new Standby(volume, target, source, applied, job, true, failure);
  }

  Standby writtenBy(String next) {
    return new Standby(volume, target, source, applied, next, promoting, failure);
  }
}
