package io.sandrift.server.backup;

import io.sandrift.load.json.Json;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.PieceCounts;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.BackupRegistration;
import io.sandrift.volume.backup.retention.SuccessorCheck;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.target.TargetLocation;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.Upload;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.schedule.GroupCapture;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The job that backs up one or more volumes from snapshots of the same point in time, and then
 * applies their schedules' retention rules.
 */
final class CreateBackupTask implements BackupJobTask {
  private static final Logger log = LoggerFactory.getLogger(CreateBackupTask.class);

  /**
   * Stands for the id of the last backup before a data loss, if there is no backup from before it.
   */
  static final String NO_INTACT_BACKUP = "none";

  private static final String GROUP_TOO_LARGE =
      "the group has more than %d volumes, so their backups are from different instants; divide it with the label consistency-group"
          .formatted(Backups.MAX_VOLUMES_AT_ONCE);

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;
  private final BackupHealth health;
  private final JobSnapshots snapshots;
  private final Map<TargetLocation, BucketListing> listings = new ConcurrentHashMap<>();

  CreateBackupTask(
      BackupContext host,
      BackupTables tables,
      BackupTargets targets,
      BackupHealth health,
      JobSnapshots snapshots) {
    this.health = health;
    this.host = host;
    this.tables = tables;
    this.targets = targets;
    this.snapshots = snapshots;
  }

  @Override
  public void run(
      BackupJobControl control, BackupTarget target, Repository repository, Executor threads) {
    targets.writable(target.name());
    repository.requireWriter(targets.cluster());
    BackupJob begun = control.job();
    List<String> group = groupOf(begun);
    List<BackupJob.Part> due =
        begun.parts().stream().filter(part -> isNeeded(begun, part, begun.order().at())).toList();
    List<BackupJob.Part> parts =
        Stream.concat(due.stream(), begun.parts().stream()).distinct().toList();
    Map<BackupJob.Part, RuntimeException> failures =
        new LinkedHashMap<>(takeSnapshots(begun, parts));
    for (BackupJob.Part part : parts) {
      // A volume that isn't due takes part only to complete its group. Otherwise each retry of a
      // failing volume would add a backup of all the others.
      if (part.done()
          || failures.containsKey(part)
          || !(due.contains(part) || failures.isEmpty())) {
        continue;
      }
      try {
        backUp(control, target, repository, part, group, threads);
      } catch (BackupException | LineageException | CatalogException | RetryJobException e) {
        if (!isScheduledGroup(begun)) {
          throw e;
        }
        // One volume must not leave the rest of its group without backups.
        control.check();
        failures.put(part, e);
      }
    }
    BackupJob job = control.job();
    BackupIndex index = new BackupIndex(repository, tables.ledger(target).read());
    List<BackupJob.Part> done = job.parts().stream().filter(BackupJob.Part::done).toList();
    boolean isSplit = group.size() > job.parts().size();
    BackupStatus.Failure flaw = isSplit ? failure(job, GROUP_TOO_LARGE) : null;
    done.forEach(part -> record(job, target, index, part.volume(), flaw));
    waitOrReport(job, failures);
    if (job.order().by().isEmpty() && !done.isEmpty() && host.clock().doubt().isEmpty()) {
      new ScheduledExpiry(host, tables, job, target, repository)
          .run(index, new SuccessorCheck(repository, control, threads));
    }
    if (!failures.isEmpty()) {
      throw BackupException.conflict(
          String.valueOf(failures.values().iterator().next().getMessage()));
    }
    if (isSplit) {
      throw BackupException.conflict(GROUP_TOO_LARGE);
    }
    control.conclude("");
  }

  /** See {@link BackupCoverage#belongingWith}. */
  private List<String> groupOf(BackupJob job) {
    return job.order().by().isEmpty()
        ? BackupCoverage.belongingWith(job, health.coverages(), host.prefixes().get())
        : job.volumes();
  }

  private static boolean isScheduledGroup(BackupJob job) {
    return job.order().by().isEmpty() && job.parts().size() > 1;
  }

  /** False for a volume of a scheduled group whose own rules ask for no backup at that time. */
  private boolean isNeeded(BackupJob job, BackupJob.Part part, Instant time) {
    return !isScheduledGroup(job)
        || host.findVolume(part.volume())
            .filter(volume -> tables.coverage(job.order().target(), volume).lacksBackup(time))
            .isPresent();
  }

  /**
   * Lets the job wait for an upload that can continue later, but only until another volume needs
   * its next backup. Otherwise notes each volume's own failure.
   */
  private void waitOrReport(BackupJob job, Map<BackupJob.Part, RuntimeException> failures) {
    Instant now = host.clock().instant();
    failures.forEach(
        (part, failure) -> {
          if ((failure instanceof CatalogException || failure instanceof RetryJobException)
              && hasSnapshot(job, part)
              && job.parts().stream()
                  .filter(its -> its.done() || !isNeeded(job, its, job.order().at()))
                  .noneMatch(its -> isNeeded(job, its, now))) {
            throw failure;
          }
        });
    failures.forEach((part, cause) -> noteFailure(job, part, String.valueOf(cause.getMessage())));
  }

  private BackupStatus.Failure failure(BackupJob job, String reason) {
    return new BackupStatus.Failure(
        host.clock().instant(), Words.shortened(reason, 600), job.order().by().isEmpty());
  }

  private void noteFailure(BackupJob job, BackupJob.Part part, String reason) {
    BackupStatus.Failure failure = failure(job, reason);
    tables.changeStatus(
        job.order().target(),
        part.volume(),
        status ->
            status.newest() != null && status.newest().id().equals(job.id())
                ? status
                : status.failed(failure));
  }

  /**
   * A group's backup continues even if a volume is moved to the trash, since the other parts don't
   * count without this one.
   */
  private Volume volume(BackupJob job, BackupJob.Part part) {
    return host.findVolume(part.volume())
        .or(
            () ->
                host.catalogCache()
                    .volume(VolumeId.parse(part.volume()))
                    .filter(its -> its.isInTrash() && job.parts().size() > 1))
        .orElseGet(() -> host.volume(part));
  }

  private boolean hasSnapshot(BackupJob job, BackupJob.Part part) {
    return host.catalogCache()
        .volume(VolumeId.parse(part.volume()))
        .flatMap(volume -> host.snapshot(volume, JobSnapshots.name(job.id())))
        .isPresent();
  }

  /** Returns why volumes of a scheduled group were left out. */
  private Map<BackupJob.Part, RuntimeException> takeSnapshots(
      BackupJob job, List<BackupJob.Part> parts) {
    if (parts.size() > 1) {
      // The job's former server may have died while its snapshots became ready.
      host.snapshots().lineages().finishDecided();
    }
    host.catalogCache().catchUp();
    if (parts.stream().anyMatch(part -> part.checkpoint() != null || hasSnapshot(job, part))) {
      return Map.of();
    }
    Function<BackupJob.Part, SnapshotName> name =
        part -> new SnapshotName(host.volume(part).name(), JobSnapshots.name(job.id()));
    Consumer<List<BackupJob.Part>> cut =
        some ->
            host.snapshots()
                .take(
                    some.stream().map(name).toList(),
                    JobSnapshots.OWNER,
                    host.roomCheck(),
                    this::requireNoImport);
    if (!isScheduledGroup(job)) {
      cut.accept(parts);
      return Map.of();
    }
    return GroupCapture.take(
        parts,
        cut,
        part ->
            host.snapshots().requireReady(name.apply(part), JobSnapshots.OWNER, host.roomCheck()));
  }

  private void requireNoImport(Volume volume) {
    if (host.imports().read(volume.id()).isPresent()) {
      throw BackupException.conflict(
          "volume '" + volume.name() + "' is being imported or restored, or is a standby");
    }
  }

  private void backUp(
      BackupJobControl control,
      BackupTarget target,
      Repository repository,
      BackupJob.Part part,
      List<String> group,
      Executor threads) {
    BackupJob job = control.job();
    Volume volume = volume(job, part);
    SnapshotPoint snapshot =
        host.snapshot(volume, JobSnapshots.name(job.id()))
            .filter(
                point ->
                    part.checkpoint() == null || part.checkpoint().snapshot() == point.number())
            .orElseThrow(
                () ->
                    BackupException.conflict(
                        "the backup's snapshot of '%s' was deleted%s"
                            .formatted(
                                volume.name(),
                                isScheduledGroup(job) ? ", or couldn't be taken" : "")));
    BackupName name = new BackupName(part.volume(), job.id());
    TargetLedger.Store ledger = tables.ledger(target);
    BackupIndex index = new BackupIndex(repository, ledger.read());
    BackupRoot previous =
        index
            .newest(
                index.namesOf(part.volume()).stream().filter(other -> !other.equals(name)).toList())
            .orElse(null);
    BackupName candidate = previous == null ? relative(index, volume) : previous.name();
    BackupRegistration registration =
        BackupRegistration.register(repository, ledger, job.id(), name, candidate, host.clock());
    InternalDisks.Disk disk = host.disks().open(volume, snapshot, "backup/" + job.id());
    try (VolumeIo io = new VolumeIo(disk, volume, BackupException::conflict)) {
      VolumePieces pieces = new VolumePieces(io, volume, false);
      ObjectId top = send(control, target, registration, part, volume, snapshot, pieces, threads);
      long stored = Objects.requireNonNull(current(control, part).checkpoint()).losses();
      long losses = host.losses(volume);
      if (losses != stored) {
        throw new RetryJobException(
            "the backup begins again, because the volume may have lost data");
      }
      UploadCheck sent = new UploadCheck(repository, pieces, control, threads);
      PieceCounts amounts = PieceCounts.of(repository, top, registration.base());
      Predicate<ObjectId> isListed =
          amounts != null && target.location().needsCredentials()
              ? listing(target)
                  .seenSince(dueSince(job, volume), amounts, repository, threads, control::check)
              : any -> false;
      boolean hadLostPieces;
      try {
        hadLostPieces = sent.complete(top, isListed, currentLock(repository, registration.base()));
      } catch (BackupDamageException e) {
        control.save(fromScratch(part, snapshot, stored));
        tables.queueVerification(job, part.volume(), part.name(), host.clock().instant());
        throw new RetryJobException("the whole volume is read, because " + e.getMessage(), e);
      }
      BackupCoverage coverage = tables.coverage(target.name(), volume);
      String volumeName = volume.isDeleted() ? part.name() : volume.name().value();
      BackupRoot root =
          new BackupRoot(
              name,
              volumeName,
              volume.lineage().toString(),
              snapshot.number(),
              stored,
              snapshot.taken().toEpochMilli(),
              job.order().by().isEmpty(),
              snapshot.sizeBytes(),
              VolumeProperties.write(volume.spec()).put("sizeBytes", snapshot.sizeBytes()),
              access(host.access().of(volume.id())),
              top,
              new BackupRoot.Descent(
                  Math.max(snapshot.number(), previous == null ? 0 : previous.sequence() + 1),
                  host.snapshots().lineages().isDamaged(volume.lineage(), snapshot)
                      ? lastIntact(previous)
                      : previous == null ? "" : beforeLoss(previous, coverage.status(), losses),
                  Json.MAPPER.valueToTree(coverage.rules().toList()),
                  coverage.status().notes().origin(),
                  amounts,
                  index.relatives(
                      group, name, volumeName, previous, coverage.status().notes().origin())));
      repository.requireWriter(targets.cluster());
      control.save(current(control, part).settledOn(top));
      registration.commit(root);
      tables.changeStatus(
          target.name(),
          part.volume(),
          status ->
              root.followsLoss()
                  ? status.adopting(-1, coverage.rules().toList())
                  : status.adopting(losses, coverage.rules().toList()).accepting(losses));
      if (isMarkedUnverified(target, name)) {
        sent.repair(root);
      }
      if (hadLostPieces) {
        log.warn(
            "Backup target '{}' had lost pieces of volume '{}'; they were sent again",
            target.name(),
            volumeName);
        // It may also have lost pieces that only earlier backups need.
        tables.queueVerification(job, part.volume(), part.name(), host.clock().instant());
      }
    }
    control.save(current(control, part).finished());
  }

  private BucketListing listing(BackupTarget target) {
    // The garbage collector closes the file of a target that was removed.
    listings
        .keySet()
        .retainAll(
            tables.targets().cached().values().stream().map(BackupTarget::location).toList());
    return listings.computeIfAbsent(
        target.location(), any -> new BucketListing(host.directory(), host.clock()));
  }

  private Instant dueSince(BackupJob job, Volume volume) {
    return job.order().by().isEmpty()
        ? tables.coverage(job.order().target(), volume).dueSince(job.order().at())
        : job.order().at();
  }

  /** Until when a backup is locked; the epoch if it isn't, or no longer. */
  private Instant currentLock(Repository repository, @Nullable BackupRoot backup) {
    Instant until = backup == null ? Instant.EPOCH : repository.lockedUntil(backup.name());
    return until.isAfter(host.clock().instant()) ? until : Instant.EPOCH;
  }

  private boolean isMarkedUnverified(BackupTarget target, BackupName backup) {
    tables.sync();
    return tables.status(target.name(), backup.volume()).notes().doubted().equals(backup.id());
  }

  /**
   * See {@link BackupRoot.Descent#beforeLoss}. The backups tell if the cluster has forgotten the
   * target.
   */
  static String beforeLoss(BackupRoot previous, BackupStatus status, long losses) {
    boolean hasLoss =
        status.notes().losses() == null
            ? previous.followsLoss() || losses > previous.losses()
            : status.hasLoss(losses);
    return hasLoss ? lastIntact(previous) : "";
  }

  private static String lastIntact(@Nullable BackupRoot previous) {
    if (previous == null) {
      return NO_INTACT_BACKUP;
    }
    return previous.followsLoss() ? previous.beforeLoss() : previous.name().id();
  }

  private static BackupJob.Part fromScratch(
      BackupJob.Part part, SnapshotPoint snapshot, long losses) {
    return part.at(
        new BackupJob.Checkpoint(snapshot.number(), losses, false, null, 0, PieceRanges.NONE));
  }

  private static BackupJob.Part current(BackupJobControl control, BackupJob.Part part) {
    return control.job().parts().stream()
        .filter(each -> each.volume().equals(part.volume()))
        .findAny()
        .orElseThrow();
  }

  /** The base of a volume's first backup: that of a clone, or of an earlier volume of its name. */
  private @Nullable BackupName relative(BackupIndex index, Volume volume) {
    // Other live volumes are known to be unrelated without reading their roots.
    return index
        .latestOfEach(
            other ->
                !other.equals(volume.id().toString())
                    && host.catalogCache()
                        .volume(VolumeId.parse(other))
                        .filter(
                            known ->
                                !known.isDeleted() && !known.lineage().equals(volume.lineage()))
                        .isEmpty(),
            its ->
                its.lineage().equals(volume.lineage().toString())
                    || its.name().equals(volume.name().value()))
        .stream()
        .max(BackupRoot.BY_DESCENT)
        .map(BackupRoot::name)
        .orElse(null);
  }

  private @Nullable ObjectId send(
      BackupJobControl control,
      BackupTarget target,
      BackupRegistration registration,
      BackupJob.Part part,
      Volume volume,
      SnapshotPoint snapshot,
      PieceDevice pieces,
      Executor threads) {
    BackupRoot base = registration.base();
    PieceRanges damaged =
        base == null
            ? PieceRanges.NONE
            : tables.status(target.name(), base.name().volume()).damageOf(base.name().id());
    long losses = host.losses(volume);
    // After a loss, as by a replaced disk, the base's snapshot may no longer equal its backup.
    SnapshotPoint since =
        base == null || damaged.hasAny() || losses != base.losses()
            ? null
            : snapshotOf(base, volume);
    BackupJob.Checkpoint saved = part.checkpoint();
    BackupJob.Checkpoint start =
        saved != null && canContinue(saved, losses, since != null)
            ? saved
            : new BackupJob.Checkpoint(
                snapshot.number(),
                losses,
                since != null,
                since == null ? null : Objects.requireNonNull(base).top(),
                0,
                PieceRanges.NONE);
    control.save(part.at(start));
    int index = control.job().parts().indexOf(part.at(start));
    int parts = control.job().parts().size();
    PieceDevice.Selection changed =
        changes(control.job(), part, start.incremental() ? since : null, snapshot);
    if (start.next() == 0) {
      control.reached((double) index / parts);
    }
    control.countPieces(1.0 / parts / Math.max(1, changed.count()));
    try {
      return registration
          .upload(damaged, pieces, control)
          .run(
              new Upload.Position(start.top(), start.next()),
              changed,
              threads,
              position ->
                  control.save(
                      part.at(
                          new BackupJob.Checkpoint(
                              snapshot.number(),
                              start.losses(),
                              start.incremental(),
                              position.top(),
                              position.next(),
                              PieceRanges.NONE))));
    } catch (BackupDamageException e) {
      control.save(fromScratch(part, snapshot, start.losses()));
      throw new RetryJobException("the whole volume is read, because " + e.getMessage(), e);
    }
  }

  /** What was read before a loss of data must not be joined with what is read after it. */
  static boolean canContinue(BackupJob.Checkpoint saved, long losses, boolean knowsChanges) {
    return losses == saved.losses() && (knowsChanges || !saved.incremental());
  }

  /** The snapshot that a backup of this volume was made from, if it still exists. */
  private @Nullable SnapshotPoint snapshotOf(BackupRoot backup, Volume volume) {
    return host.snapshot(volume, JobSnapshots.name(backup.name().id()))
        .filter(
            point ->
                backup.name().volume().equals(volume.id().toString())
                    && point.number() == backup.snapshot())
        .orElse(null);
  }

  private PieceDevice.Selection changes(
      BackupJob job, BackupJob.Part part, @Nullable SnapshotPoint since, SnapshotPoint to) {
    return VolumePieces.selection(
        offset -> {
          Volume volume = volume(job, part);
          try {
            ChangedRanges page =
                host.snapshots()
                    .changes(
                        since == null ? null : new SnapshotName(volume.name(), since.name()),
                        new SnapshotName(volume.name(), to.name()),
                        offset);
            // The query used snapshot names, which may have been given to other snapshots
            // meanwhile.
            if (exists(volume, to) && (since == null || exists(volume, since))) {
              return page;
            }
          } catch (LineageException e) {
            throw new RetryJobException(String.valueOf(e.getMessage()), e);
          }
          throw new RetryJobException("a snapshot of '" + volume.name() + "' was deleted");
        });
  }

  private boolean exists(Volume volume, SnapshotPoint snapshot) {
    return host.snapshot(volume, snapshot.name())
        .filter(now -> now.number() == snapshot.number())
        .isPresent();
  }

  /** Backups have no attachments, so a volume that they fence is saved as closed. */
  static BackupRoot.Access access(AccessList list) {
    return new BackupRoot.Access(
        list.isOpen() && list.attachments().isEmpty(),
        !list.chapUsers().isEmpty(),
        RestoredAccess.rulesOf(list));
  }

  /**
   * Notes the new backup in its volume's status.
   *
   * @param flaw why it counts as failed all the same; null if it doesn't
   */
  private void record(
      BackupJob job,
      BackupTarget target,
      BackupIndex index,
      String volume,
      BackupStatus.@Nullable Failure flaw) {
    Set<String> ids =
        index.namesOf(volume).stream().map(BackupName::id).collect(Collectors.toSet());
    boolean isScheduled = job.order().by().isEmpty();
    for (BackupRoot root : index.readable(List.of(new BackupName(volume, job.id())))) {
      tables.changeStatus(
          target.name(),
          volume,
          before -> {
            BackupStatus made =
                before
                    .made(new BackupStatus.Newest(job.id(), root.taken()), isScheduled)
                    .with(before.verified().retaining(ids::contains));
            return flaw == null ? made : made.failed(flaw);
          });
    }
  }

  @Override
  public void finish(BackupJob job, BackupTarget target) {
    for (BackupJob.Part part : job.parts()) {
      if (!part.done()) {
        tables
            .ledger(target)
            .update(
                ledger ->
                    ledger.abandon(
                        new BackupName(part.volume(), job.id()), part.checkpoint() != null));
      }
      boolean isWithdrawn =
          job.failure().equals(BackupJob.CANCELLED) && !job.order().by().isEmpty();
      BackupStatus.Failure noted = tables.status(target.name(), part.volume()).failure();
      boolean hasOwnReason =
          isScheduledGroup(job)
              && noted != null
              && noted.at().isAfter(job.order().at())
              && !BackupCoverage.mayRetry(noted, host.clock().instant());
      if (!job.failure().isEmpty()
          && !isWithdrawn
          && !hasOwnReason
          && isNeeded(job, part, job.order().at())) {
        noteFailure(job, part, job.failure());
      }
      snapshots.sweepAfter(job, part.volume());
      if (part.done()
          && tables.status(target.name(), part.volume()).verified().hasDamage()
          && (wasFull(part)
              || isMarkedUnverified(target, new BackupName(part.volume(), job.id())))) {
        // The backup has sent damaged pieces again, which may have repaired the earlier backups.
        tables.queueVerification(job, part.volume(), part.name(), host.clock().instant());
      }
    }
  }

  private static boolean wasFull(BackupJob.Part part) {
    return part.checkpoint() != null && !part.checkpoint().incremental();
  }
}
