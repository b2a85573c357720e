package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Root;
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
 * @param behind why it lacks its source's latest data; null if nothing says so
 */
public record Standby(
    VolumeId volume,
    String target,
    String source,
    @Nullable Applied applied,
    String job,
    boolean promoting,
    BackupStatus.@Nullable Failure failure,
    @Nullable String behind) {

  /**
   * A backup, and the local snapshot that equals it.
   *
   * @param losses the {@link LossCount} under which the two are equal
   * @param sequence the backup's; 0 if version 0.2 applied it
   */
  public record Applied(
      String backup,
      Instant taken,
      @Nullable ObjectId top,
      String snapshot,
      long losses,
      long sequence) {}

  /**
   * Whether the target's newest backup must be applied.
   *
   * @param isIntact whether the volume is known to equal the applied one
   */
  boolean needs(Root newest, boolean isIntact) {
    if (applied == null || applied.backup().equals(newest.name().id())) {
      return applied == null || !isIntact;
    }
    // The applied backup may have been deleted. An older one doesn't replace it.
    return newest.sequence() >= applied.sequence();
  }

  /** Whether it may differ from its backup. A promotion that has begun must be able to end. */
  boolean isInDoubt(LossCount losses) {
    return !promoting && applied != null && !losses.isUnchangedSince(applied.losses());
  }

  Standby lookedAt(@Nullable String reason) {
    return new Standby(volume, target, source, applied, job, promoting, failure, reason);
  }

  Standby having(Applied backup) {
    return promoting ? this : new Standby(volume, target, source, backup, job, false, null, behind);
  }

  Standby failed(BackupStatus.@Nullable Failure latest) {
    return new Standby(volume, target, source, applied, job, promoting, latest, behind);
  }

  Standby beingPromoted() {
    return new Standby(volume, target, source, applied, job, true, failure, behind);
  }

  Standby writtenBy(String next) {
    return new Standby(volume, target, source, applied, next, promoting, failure, behind);
  }
}
