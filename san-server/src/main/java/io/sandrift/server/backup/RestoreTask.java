package io.sandrift.server.backup;

import io.sandrift.server.hosting.FencedCopy;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.PieceCounts;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.Download;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The job that writes a backup into a volume that is closed to hosts, either to restore the volume
 * or to update a standby volume.
 */
final class RestoreTask implements BackupJobTask {

  /** The id of a standby volume's import mark. */
  static final String STANDBY_MARK = ImportMark.Kind.BACKUP_STANDBY.prefix();

  /** The prefix of the id of a restored volume's import mark. */
  static final String RESTORE_MARK = ImportMark.Kind.RESTORE.prefix();

  private final BackupContext host;
  private final BackupTables tables;
  private final JobSnapshots snapshots;

  RestoreTask(BackupContext host, BackupTables tables, JobSnapshots snapshots) {
    this.host = host;
    this.tables = tables;
    this.snapshots = snapshots;
  }

  private static boolean isStandby(BackupJob job) {
    return job.order().kind() == BackupJob.Kind.FOLLOW;
  }

  private static String mark(BackupJob job) {
    return isStandby(job) ? STANDBY_MARK : RESTORE_MARK + job.id();
  }

  @Override
  public void run(
      BackupJobControl control, BackupTarget target, Repository repository, Executor threads) {
    BackupJob job = control.job();
    BackupJob.Part part = job.parts().get(0);
    BackupName name = Objects.requireNonNull(part.backup());
    if (target.writable()) {
      tables
          .ledger(target)
          .update(
              ledger -> ledger.register(job.id(), job.id(), null, name, host.clock().instant()));
    }
    try {
      BackupRoot root = repository.root(name).orElseThrow(() -> deleted(name));
      if (!part.done()) {
        write(control, repository, root, part, threads);
      }
      if (isStandby(job)) {
        keep(control, root);
      }
      PieceRanges skipped =
          Objects.requireNonNull(control.job().parts().get(0).checkpoint()).skipped();
      List<String> notes = new ArrayList<>(Restores.lossWarning(root).stream().toList());
      if (skipped.hasAny()) {
        notes.add("damaged data were replaced by zeros: " + skipped.describe(root.sizeBytes()));
        tables.queueVerification(job, name.volume(), root.volumeName(), host.clock().instant());
      }
      control.conclude(String.join("; ", notes));
    } catch (BackupDamageException e) {
      // Other backups may use the same pieces. A standby that fails again has asked already.
      if (!tables.status(target.name(), name.volume()).damageOf(name.id()).hasAny()) {
        tables.queueVerification(job, name.volume(), part.name(), host.clock().instant());
      }
      throw repository.backupsOf(name.volume()).contains(name)
          ? BackupException.conflict(
              "backup %s is damaged: %s%s"
                  .formatted(
                      name.id(),
                      e.getMessage(),
                      isStandby(job)
                          ? ""
                          : "; the volume stays closed. Restore another backup, or repeat with --skip-damaged"
                              + undoAdvice(part)))
          : deleted(name);
    }
  }

  private String undoAdvice(BackupJob.Part part) {
    return host.imports()
        .read(VolumeId.parse(part.volume()))
        .filter(mark -> mark.lineageNumber() > 0)
        .map(mark -> ". A rollback to its last 'before-restore' snapshot undoes the restore")
        .orElse("");
  }

  private static BackupException deleted(BackupName name) {
    return BackupException.notFound("backup " + name.id() + " was deleted meanwhile");
  }

  private void write(
      BackupJobControl control,
      Repository repository,
      BackupRoot root,
      BackupJob.Part part,
      Executor threads) {
    requireClosed(control.job(), part);
    Volume found = host.volume(part);
    Volume volume =
        found.sizeBytes() < root.sizeBytes()
            ? host.catalog().grow(found.name(), root.sizeBytes()).orElse(found)
            : found;
    try {
      host.standbys()
          .copyInto(volume, new Lead(control, part), BackupException::conflict)
          .run(download(control, repository, root, part, volume, threads));
    } catch (Download.BaseLostException e) {
      control.save(part.at(new BackupJob.Checkpoint(0, 0, false, null, 0, PieceRanges.NONE)));
      throw new RetryJobException(
          "the whole volume is compared, because its last backup is gone", e);
    }
  }

  /** A job's claim is its lead, together with the mark that closes the volume. */
  private final class Lead implements FencedCopy.Claim<BackupJob.Part> {
    private final BackupJobControl control;
    private final BackupJob.Part start;

    Lead(BackupJobControl control, BackupJob.Part start) {
      this.control = control;
      this.start = start;
    }

    @Override
    public void confirm() {
      control.save(start);
      requireClosed(control.job(), start);
    }

    @Override
    public void save(BackupJob.Part position) {
      requireClosed(control.job(), position);
      control.save(position);
    }
  }

  private FencedCopy.Source<BackupJob.Part> download(
      BackupJobControl control,
      Repository repository,
      BackupRoot root,
      BackupJob.Part part,
      Volume volume,
      Executor threads) {
    Standby.Applied applied =
        tables.standbys().read(part.volume()).map(Standby::applied).orElse(null);
    return (io, checkpoint) -> {
      DamageMarks damage = host.snapshots().lineages().damage();
      // Read before the check, so that no mark reaches the branch of a rollback that ends this job.
      Lineage lineage = host.snapshots().lineages().read(volume.lineage());
      requireClosed(control.job(), part);
      // For a standby's snapshots meanwhile, and for a restore that is abandoned.
      damage.set(lineage, volume.id(), true);
      io.flush();
      BackupJob.Checkpoint start =
          start(
              part.checkpoint(), applied, host.losses(volume), () -> isUnchanged(volume, applied));
      checkpoint.accept(part.at(start));
      Function<Download.Position, BackupJob.Part> at =
          position ->
              part.at(
                  new BackupJob.Checkpoint(
                      0,
                      start.losses(),
                      start.incremental(),
                      null,
                      position.next(),
                      position.skipped()));
      Download download =
          new Download(
              repository,
              root,
              new VolumePieces(io, volume, true),
              control.job().order().skipsDamage(),
              control,
              threads,
              position -> checkpoint.accept(at.apply(position)));
      if (start.next() == 0) {
        control.reached(0);
      }
      PieceCounts amounts = root.amounts();
      long dataPieces = amounts == null ? PieceRanges.piecesIn(root.sizeBytes()) : amounts.held();
      control.countPieces(1.0 / Math.max(1, dataPieces));
      Download.Position from = new Download.Position(start.next(), start.skipped());
      PieceRanges skipped =
          start.incremental()
              ? download.update(applied == null ? null : applied.top(), from)
              : download.replace(
                  VolumePieces.selection(
                      offset -> host.snapshots().changesUntilNow(null, volume, offset)),
                  from);

      Lineage written = host.snapshots().lineages().read(volume.lineage());
      requireClosed(control.job(), part);
      if (host.losses(volume) != start.losses()) {
        throw new RetryJobException("the whole volume is compared, because it may have lost data");
      }
      damage.set(written, volume.id(), root.followsLoss() || skipped.hasAny());
      return at.apply(new Download.Position(0, skipped)).finished();
    };
  }

  /** Where the transfer begins. After a loss of data it compares the whole volume. */
  static BackupJob.Checkpoint start(
      BackupJob.@Nullable Checkpoint saved,
      Standby.@Nullable Applied applied,
      long losses,
      BooleanSupplier isUnchanged) {
    if (saved != null && losses == saved.losses()) {
      return saved;
    }
    boolean isIncremental =
        saved == null
            && (applied == null || losses == applied.losses())
            && isUnchanged.getAsBoolean();
    return new BackupJob.Checkpoint(0, losses, isIncremental, null, 0, PieceRanges.NONE);
  }

  /** Whether the volume still equals the backup that it got last, or is empty if it got none. */
  private boolean isUnchanged(Volume volume, Standby.@Nullable Applied applied) {
    return applied == null
        ? host.standbys().isUnchanged(volume, null)
        : host.snapshot(volume, applied.snapshot()).isPresent()
            && host.standbys().isUnchanged(volume, applied.snapshot());
  }

  private void requireClosed(BackupJob job, BackupJob.Part part) {
    tables.sync();
    if (host.imports()
            .read(VolumeId.parse(part.volume()))
            .filter(mark -> mark.id().equals(mark(job)))
            .isEmpty()
        || (isStandby(job)
            && tables
                .standbys()
                .read(part.volume())
                .filter(its -> !its.promoting() && its.job().equals(job.id()))
                .isEmpty())) {
      throw BackupException.conflict(
          "volume '"
              + part.name()
              + "' was rolled back, opened to hosts, or given to another import");
    }
  }

  /** Takes a snapshot of the applied backup, to which a promotion can roll back. */
  private void keep(BackupJobControl control, BackupRoot root) {
    BackupJob.Part part = control.job().parts().get(0);
    Volume volume = host.volume(part);
    String name = JobSnapshots.name(control.job().id());
    if (host.snapshot(volume, name).isEmpty()) {
      host.snapshots()
          .take(
              List.of(new SnapshotName(volume.name(), name)),
              JobSnapshots.OWNER,
              host.roomCheck(),
              its -> requireClosed(control.job(), part));
    }
    control.save(part);
    long losses = Objects.requireNonNull(part.checkpoint()).losses();
    tables.changeStandby(
        part.volume(),
        standby ->
            !standby.job().equals(control.job().id())
                ? standby
                : standby.withApplied(
                    new Standby.Applied(
                        root.name().id(),
                        root.taken(),
                        root.top(),
                        name,
                        losses,
                        root.sequence(),
                        root.group().stream().map(BackupName::volume).toList())));
  }

  @Override
  public void finish(BackupJob job, BackupTarget target) {
    BackupJob.Part part = job.parts().get(0);
    if (isStandby(job)) {
      if (!job.failure().isEmpty()) {
        BackupStatus.Failure failure =
            new BackupStatus.Failure(host.clock().instant(), job.failure(), true);
        tables.changeStandby(part.volume(), standby -> standby.failed(failure));
      }
      snapshots.sweepAfter(job, part.volume());
    } else if (job.failure().isEmpty()) {
      host.imports()
          .update(
              VolumeId.parse(part.volume()),
              mark -> mark.filter(its -> !its.id().equals(mark(job))));
    }
  }
}
