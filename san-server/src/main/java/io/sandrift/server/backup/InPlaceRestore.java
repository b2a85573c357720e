package io.sandrift.server.backup;

import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Prepares an existing volume to be overwritten by a backup: closes it to hosts, takes a snapshot
 * for undoing the restore, and fences its sessions. An ordinary restore job, which a server of any
 * version can run, then writes the data. An instance is used once, and blocks.
 *
 * <p>The progress is recorded in the volume's import mark, the ZooKeeper record that keeps hosts
 * away from an incomplete volume. So a crash at any step leaves the volume closed, and its data
 * recoverable. The mark's id changes as follows:
 *
 * <pre>
 *   none ─▶ closing-JOB ─ snapshot, fence ─▶ restore-JOB ─ job ─▶ none
 *                                                └─▶ restore-undone ─ rollback ─▶ none
 * </pre>
 *
 * <p>The {@code lineageNumber} in a restore's mark is the number of the snapshot that undoes the
 * restore, or 0 for a new volume.
 */
public final class InPlaceRestore {
  /** The prefix of the mark of a restore that has written nothing yet. */
  private static final String CLOSING = ImportMark.Kind.CLOSING.prefix();

  private static final String UNDONE = RestoreTask.RESTORE_MARK + "undone";

  private final BackupContext host;
  private final BackupJob job;
  private final BackupRoot backup;
  private final Volume volume;

  InPlaceRestore(BackupContext host, BackupJob job, BackupRoot backup, Volume volume) {
    this.host = host;
    this.job = job;
    this.backup = backup;
    this.volume = volume;
  }

  /** Whether the snapshot is from before the restore that has this mark. */
  public static boolean isUndoneBy(ImportMark mark, SnapshotPoint snapshot) {
    return Restores.isRestore(mark) && snapshot.number() <= mark.lineageNumber();
  }

  /**
   * Takes the volume from its job before a rollback. Else the job could log in after the rollback's
   * fence, and continue from its checkpoint.
   *
   * @return whether the volume is half restored
   */
  public static boolean stop(ImportMarks marks, Volume volume, SnapshotPoint snapshot) {
    return marks
        .update(
            volume.id(),
            mark -> mark.map(its -> isUndoneBy(its, snapshot) ? its.withId(UNDONE) : its))
        .filter(its -> its.id().equals(UNDONE))
        .isPresent();
  }

  /**
   * Returns the snapshot of the state before; empty if there is none, as in a new volume whose
   * restore is repeated.
   *
   * @param vacate throws if hosts or jobs have the volume
   */
  Optional<SnapshotName> prepare(Runnable vacate, List<String> warnings) {
    volume.requireLive().requireUnprotected("overwritten");
    long blockBytes =
        VolumeProperties.read(volume.name(), backup.properties()).fixed().blockBytes();
    if (blockBytes != volume.fixed().blockBytes()) {
      throw refusal(
          "has blocks of %d bytes, and the backup of %d; restore a new volume with --as"
              .formatted(volume.fixed().blockBytes(), blockBytes));
    }
    if (backup.sizeBytes() != volume.sizeBytes()) {
      warnings.add(
          (backup.sizeBytes() > volume.sizeBytes()
                  ? "the volume grows to the backup's %s"
                  : "the volume keeps its size, and has zeros after the backup's %s")
              .formatted(new ByteSize(backup.sizeBytes())));
    }
    ImportMark earlier = host.imports().read(volume.id()).orElse(null);
    if (earlier == null) {
      return Optional.of(close(vacate));
    }
    if (earlier.id().equals(UNDONE)) {
      throw refusal("is being rolled back; if that has failed, repeat it");
    }
    if (!Restores.isRestore(earlier)) {
      throw MarkRules.refusal(volume.name(), earlier, MarkRules.Action.OVERWRITE)
          .map(BackupException::conflict)
          .orElseGet(
              () ->
                  refusal(
                      "is closed for an import; if none runs, end it with 'sandrift volume import %s --give-up'"
                          .formatted(volume.name())));
    }
    replace(Optional.of(earlier), mark(RestoreTask.RESTORE_MARK, earlier.lineageNumber()));
    return lineage()
        .point(earlier.lineageNumber())
        .filter(point -> point.state() == SnapshotPoint.State.READY)
        .map(point -> new SnapshotName(volume.name(), point.name()));
  }

  private SnapshotName close(Runnable vacate) {
    // A refusal must neither detach a host nor close the volume briefly: one may be reconnecting.
    host.roomCheck().accept(volume);
    vacate.run();
    ImportMark closing = mark(CLOSING, lineage().number());
    replace(Optional.empty(), closing);
    try {
      vacate.run();
      SnapshotName before = unusedName();
      SnapshotPoint snapshot =
          host.snapshots()
              .take(List.of(before), "", host.roomCheck(), its -> requireMark(closing))
              .get(0);
      // This drops the remaining sessions, with what they have written since the snapshot.
      host.snapshots().rollBack(before, false, its -> requireMark(closing));
      replace(Optional.of(closing), mark(RestoreTask.RESTORE_MARK, snapshot.number()));
      return before;
    } catch (RuntimeException e) {
      host.imports().update(volume.id(), mark -> mark.filter(its -> !its.equals(closing)));
      throw e;
    }
  }

  private void requireMark(ImportMark own) {
    replace(Optional.of(own), own);
  }

  private SnapshotName unusedName() {
    Lineage lineage = lineage();
    return IntStream.iterate(1, n -> n + 1)
        .mapToObj(n -> new SnapshotName(volume.name(), "before-restore-" + n))
        .filter(name -> lineage.snapshot(volume.id(), name.name()).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private Lineage lineage() {
    return host.snapshots().lineages().read(volume.lineage());
  }

  private void replace(Optional<ImportMark> expected, ImportMark next) {
    Optional<ImportMark> left =
        host.imports()
            .update(volume.id(), found -> found.equals(expected) ? Optional.of(next) : found);
    if (!left.equals(Optional.of(next))) {
      throw refusal("was given to another import, restore or rollback meanwhile");
    }
  }

  private ImportMark mark(String prefix, long lineageNumber) {
    return new ImportMark(
        prefix + job.id(),
        volume.name(),
        "backup %s at '%s'".formatted(backup.name().id(), job.order().target()),
        job.order().at().truncatedTo(ChronoUnit.SECONDS),
        "",
        lineageNumber);
  }

  private BackupException refusal(String reason) {
    return BackupException.conflict("volume '" + volume.name() + "' " + reason);
  }
}
