package io.sandrift.deploy.images.command;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeAddress;
import io.sandrift.volume.cli.VolumeSnapshots.Changes;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.LineageDamage;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Prevents an export of damaged or partly restored data from looking like a good one. The export
 * checks the source before it reads and again afterwards, because a data loss or a restore may
 * happen in between.
 */
final class ExportGuard {
  private final CopyJob job;
  private final @Nullable SnapshotName snapshot;
  private final boolean acceptsLoss;
  private final long branch;
  private final boolean isDamaged;

  /** The snapshot of the backup that a standby got last; null for other sources. */
  private final @Nullable SnapshotName applied;

  /**
   * Makes the first check.
   *
   * @param snapshot null for the volume as it is
   */
  ExportGuard(CopyJob job, @Nullable SnapshotName snapshot, boolean acceptsLoss) {
    this.job = job;
    this.snapshot = snapshot;
    this.acceptsLoss = acceptsLoss;
    this.branch = snapshot == null ? job.volume().branch() : 0;
    this.applied = snapshot == null ? appliedBackup(job.volume()) : null;
    this.isDamaged = check();
    if (applied != null) {
      job.tell("Warning: the volume is a standby; the export fails if a newer backup arrives.");
    }
    if (isDamaged) {
      job.tell("Warning: '" + name() + "' is damaged: it may have lost data.");
    }
  }

  boolean isDamaged() {
    return isDamaged;
  }

  /** Whether the source is a backup's standby, which hosts can't write to. */
  boolean isOfStandby() {
    return applied != null;
  }

  /**
   * Returns the string that identifies the source in a checkpoint. For a standby, it changes with
   * each backup.
   */
  String identity(String ofVolume) {
    return applied == null ? ofVolume : ofVolume + " at " + applied.name();
  }

  void requireUnchanged() {
    if (check() != isDamaged || (snapshot == null && job.volume().branch() != branch)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "'%s' was restored, rolled back or damaged during the export; repeat it"
              .formatted(name()));
    }
  }

  /**
   * Checks again, but only warns if the admin API is unreachable. A raw copy survives the loss of
   * that server, because its session moves to another.
   */
  void requireUnchangedIfKnown() {
    try {
      requireUnchanged();
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.UNREACHABLE || applied != null) {
        throw e;
      }
      job.tell(
          "Warning: no server tells whether '" + name() + "' was restored or damaged meanwhile.");
    }
  }

  /** Returns whether the source is damaged. */
  private boolean check() {
    VolumeAddress volume = job.volume();
    if (applied != null && !isStill(applied)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "standby '%s' is taking a newer backup, or has changed; repeat the export when 'sandrift backup status' shows no job, or export a snapshot"
              .formatted(volume.name()));
    }
    if (snapshot == null && applied == null && volume.imports().incomplete().isPresent()) {
      String refusal =
          volume.imports().isMirrorStandby()
              ? "volume '%1$s' is a mirror's standby, and changes with each recovery point; export one of those, which 'sandrift snapshot list %1$s' shows"
              : "volume '%1$s' is incomplete: an import or a restore hasn't ended. Finish that, export a snapshot, or see 'sandrift volume show %1$s'";
      throw new CommandFailure(ExitCode.CONFLICT, refusal.formatted(volume.name()));
    }
    boolean isMarked =
        snapshot == null
            ? volume.snapshots().isDamaged(volume.name())
            : volume.snapshots().isDamaged(snapshot);
    if (isMarked && !acceptsLoss) {
      throw new CommandFailure(ExitCode.CONFLICT, LineageDamage.refusal(name()));
    }
    return isMarked;
  }

  private static @Nullable SnapshotName appliedBackup(VolumeAddress volume) {
    if (!volume.imports().isStandby()) {
      return null;
    }
    return volume.snapshots().of(volume.name()).stream()
        .filter(each -> each.name().name().matches("backup-.+-[0-9a-f]{8}"))
        .max(Comparator.comparingLong(Snapshot::number))
        .map(Snapshot::name)
        .orElse(null);
  }

  /** Whether the volume equals its snapshot. A standby deletes that once it has a newer backup. */
  private boolean isStill(SnapshotName base) {
    try {
      for (long offset = 0; offset != Long.MAX_VALUE; ) {
        Changes page = job.volume().snapshots().changesSince(base, offset);
        if (!page.ranges().isEmpty()) {
          return false;
        }
        offset = page.nextOffset();
      }
      return true;
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  private Object name() {
    return snapshot == null ? job.volume().name() : snapshot;
  }
}
