package io.sandrift.server.backup;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Point;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.List;
import java.util.Optional;

/**
 * The snapshots that jobs take, and their removal. Each is named after its job, and stays while
 * that runs or while it is the base of the next one. Safe for all threads; blocks.
 */
public final class JobSnapshots {

  /** The value that these snapshots have in place of a schedule's name. */
  static final String OWNER = "backup";

  private static final int ID_CHARACTERS = 24;

  private final BackupHost host;
  private final BackupTables tables;

  JobSnapshots(BackupHost host, BackupTables tables) {
    this.host = host;
    this.tables = tables;
  }

  /** Whether backups have taken the snapshot for their own use. */
  public static boolean owns(Point snapshot) {
    return snapshot.schedule().equals(OWNER);
  }

  static String name(String job) {
    return "backup-" + job;
  }

  /** Deletes a volume's snapshots that nothing needs once this job has ended. */
  void sweepAfter(BackupJob job, String volume) {
    host.findVolume(volume)
        .ifPresent(
            found -> sweep(found, host.snapshots().lineages().read(found.lineage()), job.id()));
  }

  /** Deletes what killed or paused servers, and volumes that can't return, have left behind. */
  void sweepAll() {
    for (Lineage lineage : host.mirror().lineages()) {
      for (Volume volume : host.mirror().volumesOf(lineage.id())) {
        if (!volume.isDeleted()) {
          sweep(volume, lineage, "");
        }
        orphans(volume, lineage).forEach(this::delete);
      }
    }
  }

  /** No backup follows a volume that has left the trash, so its bases would stay for ever. */
  static List<SnapshotName> orphans(Volume volume, Lineage lineage) {
    if (!volume.isDeleted() || volume.isInTrash()) {
      return List.of();
    }
    return lineage.snapshotsOf(volume.id()).stream()
        .filter(snapshot -> owns(snapshot) && !snapshot.isPublished())
        .map(snapshot -> new SnapshotName(volume.name(), snapshot.name()))
        .toList();
  }

  private void sweep(Volume volume, Lineage lineage, String endingJob) {
    String id = volume.id().toString();
    for (Point snapshot : lineage.snapshotsOf(volume.id())) {
      String job = snapshot.name().substring(Math.max(0, snapshot.name().length() - ID_CHARACTERS));
      // A job records its base before it ends, so the job is read before the base.
      if (owns(snapshot)
          && !snapshot.isPublished()
          && !isBase(id, job, false)
          && (job.equals(endingJob) || tables.hasEnded(job))
          && !isBase(id, job, true)) {
        delete(new SnapshotName(volume.name(), snapshot.name()));
      }
    }
  }

  private boolean isBase(String volume, String job, boolean asksZooKeeper) {
    Optional<Standby> standby =
        asksZooKeeper ? tables.standbys().read(volume) : tables.standbys().cached(volume);
    return standby
            .map(Standby::applied)
            .filter(applied -> applied.snapshot().equals(name(job)))
            .isPresent()
        || tables.targets().cached().keySet().stream()
            .map(
                target ->
                    (asksZooKeeper
                            ? tables.status(target, volume)
                            : tables.cachedStatus(target, volume))
                        .newest())
            .anyMatch(newest -> newest != null && newest.id().equals(job));
  }

  void delete(SnapshotName name) {
    try {
      host.snapshots().delete(name);
    } catch (LineageException goneOrPublished) {
      // The next sweep looks again.
    }
  }
}
