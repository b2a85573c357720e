package io.sandrift.server.backup;

import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.ArrayList;
import java.util.List;

/**
 * Manages the snapshots that backups, restores and standby volumes use. While a snapshot is still
 * needed, this class reports a hold on it (a reason to keep it), which prevents its deletion.
 * Afterwards it deletes the snapshot. Each snapshot is named after its job, so the job's record
 * names it before it exists. Safe for all threads; blocks.
 */
final class JobSnapshots implements Holds.Holders {

  static final String OWNER = Holds.BACKUP;

  private static final int ID_CHARACTERS = 24;

  private final BackupContext host;
  private final BackupTables tables;

  JobSnapshots(BackupContext host, BackupTables tables) {
    this.host = host;
    this.tables = tables;
    host.snapshots().holds().add(this);
  }

  static String name(String job) {
    return "backup-" + job;
  }

  @Override
  public List<Hold> of(Volume volume, SnapshotPoint snapshot, boolean isFresh) {
    // A running restore needs the snapshot that can undo it.
    String restore =
        host.imports()
            .cached(volume.id())
            .filter(mark -> Restores.isRestore(mark) && mark.lineageNumber() == snapshot.number())
            .map(mark -> mark.id().substring(RestoreTask.RESTORE_MARK.length()))
            .orElse("");
    if (!restore.isEmpty()) {
      return tables.jobs().cached(restore).filter(job -> !job.hasEnded()).stream()
          .map(job -> new Hold(Hold.Kind.JOB, job.operation()))
          .toList();
    }
    // No backup follows a volume that has left the trash.
    if (!snapshot.schedule().equals(OWNER) || (volume.isDeleted() && !volume.isInTrash())) {
      return List.of();
    }
    if (isFresh) {
      tables.sync();
    }
    String id = volume.id().toString();
    String job = snapshot.name().substring(Math.max(0, snapshot.name().length() - ID_CHARACTERS));
    List<Hold> holds = new ArrayList<>();
    // A job records its base before it ends, so the job is read before the base.
    (isFresh ? tables.jobs().read(job) : tables.jobs().cached(job))
        .filter(its -> its.order().kind() == BackupJob.Kind.CREATE)
        .filter(its -> !its.hasEnded() && its.failure().isEmpty())
        .ifPresent(its -> holds.add(new Hold(Hold.Kind.JOB, its.operation())));
    // The job that a standby names may still record its snapshot, even after it was cancelled.
    (isFresh ? tables.standbys().read(id) : tables.standbys().cached(id))
        .filter(
            its ->
                its.job().equals(job)
                    || its.held().anyMatch(held -> held.snapshot().equals(snapshot.name())))
        .ifPresent(its -> holds.add(new Hold(Hold.Kind.STANDBY, volume.name().value())));
    for (String target : tables.targets().cached().keySet()) {
      BackupStatus.Newest newest =
          (isFresh ? tables.status(target, id) : tables.cachedStatus(target, id)).newest();
      if (newest != null && newest.id().equals(job)) {
        holds.add(new Hold(Hold.Kind.BASE, target));
      }
    }
    return holds;
  }

  /** Sweeps at once, so that whoever waits for the job doesn't find what it has replaced. */
  void sweepAfter(BackupJob job, String volume) {
    host.findVolume(volume)
        .ifPresent(
            found ->
                host.snapshots().holds().sweep(found, point -> point.schedule().equals(OWNER)));
  }

  void delete(SnapshotName name) {
    try {
      host.snapshots().delete(name);
    } catch (LineageException goneOrPublished) {
      // The sweeper retries later.
    }
  }
}
