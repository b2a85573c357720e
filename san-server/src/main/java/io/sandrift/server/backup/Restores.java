package io.sandrift.server.backup;

import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.jspecify.annotations.Nullable;

/**
 * Starts the jobs that restore volumes from backups, and creates, updates and promotes standby
 * volumes. Safe for all threads; blocks.
 */
public final class Restores {

  /** How long a promotion waits for the target to name a newer backup. */
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);

  /**
   * A job that has begun.
   *
   * @param warnings what differs from the original volume, or from what the user may expect
   * @param before the snapshot of the volume that it overwrites; null if there is none
   */
  public record Begun(
      BackupJob job, BackupRoot backup, List<String> warnings, @Nullable SnapshotName before) {}

  /**
   * The backup that a user asks for.
   *
   * @param volume the name or the id of the volume that was backed up
   * @param backup the id; empty for the newest
   * @param acceptsLoss whether the newest may be one that follows a loss of data
   */
  public record Source(String volume, String backup, boolean acceptsLoss) {}

  /** A standby's last state, and the backup that the volume equals. */
  public record Promoted(Standby last, Standby.Applied backup, List<String> warnings) {}

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;
  private final JobSnapshots snapshots;

  Restores(BackupContext host, BackupTables tables, BackupTargets targets, JobSnapshots snapshots) {
    this.host = host;
    this.tables = tables;
    this.targets = targets;
    this.snapshots = snapshots;
  }

  private static boolean isStandby(ImportMark mark) {
    return mark.kind() == ImportMark.Kind.BACKUP_STANDBY;
  }

  static boolean isRestore(ImportMark mark) {
    return mark.kind() == ImportMark.Kind.RESTORE;
  }

  public List<Standby> standbys() {
    return List.copyOf(tables.standbys().cached().values());
  }

  /**
   * Restores a backup into a new volume or one whose restore didn't finish, or makes a standby.
   *
   * @param as the new volume's name; null for the original's
   */
  public Begun begin(BackupJob.Order order, Source source, @Nullable VolumeName as) {
    List<String> warnings = new ArrayList<>();
    BackupIndex index = index(order.target());
    BackupRoot root = choose(order, index, source, warnings);
    BackupName name = root.name();
    // A renamed volume doesn't come back under its old name unasked.
    String ownName =
        host.findVolume(name.volume())
            .map(volume -> volume.name().value())
            .filter(source.volume()::equals)
            .orElse(root.volumeName());
    VolumeSpec original =
        VolumeProperties.read(as == null ? new VolumeName(ownName) : as, root.properties());
    original.name().requireUnreserved();
    Optional<Volume> existing = host.catalog().find(original.name());
    existing.ifPresent(volume -> requireUnfinished(order, volume, root, original));
    VolumeSpec spec =
        existing
            .map(Volume::spec)
            .orElseGet(() -> host.admission().apply(original.withDefaultPartitionsAtLeast()));
    VolumeId id = existing.map(Volume::id).orElseGet(VolumeId::randomOfSecondKind);
    BackupJob job =
        BackupJob.queued(
            order, List.of(BackupJob.Part.of(id.toString(), spec.name().value(), name)));
    if (spec.live().replicas() < original.live().replicas()) {
      warnings.add(
          "the volume had %d copies, and gets %d"
              .formatted(original.live().replicas(), spec.live().replicas()));
    }
    // The mark and the access list come first, so that no host finds the volume open and empty.
    host.imports().update(id, earlier -> Optional.of(mark(job, spec.name(), root)));
    BackupRoot newest = index.newest(index.namesOf(name.volume())).orElse(root);
    AccessList access = RestoredAccess.of(root, newest, spec.name(), warnings);
    host.access().change(id, earlier -> access);
    if (existing.isEmpty()) {
      create(id, spec);
    }
    if (order.kind() == BackupJob.Kind.FOLLOW) {
      host.access().startInheriting(id);
      Standby standby =
          new Standby(id, order.target(), name.volume(), job.id())
              .inheriting(new Standby.Inherited(root.sequence(), RestoredAccess.rulesOf(access)));
      // A volume that follows again was promoted as a drill, which must not bind its group.
      for (Standby partner : group(standby).partners()) {
        tables.changeStandby(partner.volume().toString(), Standby::withoutAgreement);
      }
      tables.standbys().put(id.toString(), standby);
    }
    tables.jobs().create(job.id(), job);
    tables.changeStatus(
        order.target(), id.toString(), status -> status.restoredFrom(name.volume()));
    return new Begun(job, root, warnings, null);
  }

  /**
   * Restores a backup into an existing volume, after a snapshot of that.
   *
   * @param vacate throws if hosts have the volume
   */
  public Begun beginInto(BackupJob.Order order, Source source, Volume volume, Runnable vacate) {
    List<String> warnings = new ArrayList<>();
    BackupRoot root = choose(order, index(order.target()), source, warnings);
    if (!order.skipsDamage()) {
      requireUndamaged(order.target(), root);
    }
    requireIdle(volume);
    BackupJob job = BackupJob.queued(order, List.of(BackupJob.Part.of(volume, root.name())));
    if (tables.status(order.target(), volume.id().toString()).hasLoss(host.countedLosses(volume))) {
      warnings.add(
          "once you have checked the restored data, run 'sandrift backup accept-loss %s'"
              .formatted(volume.name()));
    }
    // A backup that began before the volume was closed could cut its snapshot in the restore.
    Runnable free =
        () -> {
          vacate.run();
          requireIdle(volume);
        };
    Optional<SnapshotName> before =
        new InPlaceRestore(host, job, root, volume).prepare(free, warnings);
    tables.jobs().create(job.id(), job);
    return new Begun(job, root, warnings, before.orElse(null));
  }

  /** A restore stops at the first bad piece, and would leave the volume half overwritten. */
  private void requireUndamaged(String target, BackupRoot root) {
    BackupName name = root.name();
    PieceRanges damage = tables.status(target, name.volume()).damageOf(name.id());
    if (damage.hasAny()) {
      throw BackupException.conflict(
          "backup %s is damaged (%s), so the volume was left as it is; choose another backup with --backup, or say --skip-damaged to get zeros there. If the target was repaired, run 'sandrift backup verify %s %s' first"
              .formatted(name.id(), damage.describe(root.sizeBytes()), target, name.volume()));
    }
  }

  private BackupIndex index(String targetName) {
    BackupTarget target = targets.get(targetName);
    return new BackupIndex(targets.open(target), tables.ledger(target).read());
  }

  private BackupRoot choose(
      BackupJob.Order order, BackupIndex index, Source wanted, List<String> warnings) {
    BackupTarget target = targets.get(order.target());
    String source = wanted.volume();
    String backup = wanted.backup();
    BackupName found = new BackupName(source, backup);
    // Restoring all volumes by their ids must not list the whole target for each.
    if (!source.matches("[0-9a-f-]{36}") || !index.namesOf(source).contains(found)) {
      BackupNameResolver named = new BackupNameResolver(host, tables, target, index, source);
      found = named.find(backup);
      named.warning().filter(warning -> backup.isEmpty()).ifPresent(warnings::add);
      index.contents().warning().ifPresent(warnings::add);
    }
    if (order.kind() == BackupJob.Kind.FOLLOW) {
      found =
          newestIntact(index.counted(index.readable(index.namesOf(found.volume()))))
              .map(BackupRoot::name)
              .orElse(found);
    }
    BackupRoot root =
        index
            .root(found)
            .orElseThrow(() -> BackupException.notFound("the backup was just deleted"));
    if (root.followsLoss() && backup.isEmpty() && !wanted.acceptsLoss()) {
      throw BackupException.conflict(lossRefusal(root));
    }
    lossWarning(root).ifPresent(warnings::add);
    if (!index.isComplete(root)) {
      warnings.add("backup " + root.name().id() + " lacks other volumes of its group");
    } else if (backup.isEmpty() && order.kind() == BackupJob.Kind.RESTORE) {
      index.skippedNewerWarning(root).ifPresent(warnings::add);
    }
    return root;
  }

  /** What restoring all of a target's volumes with these labels would do. */
  public List<RestorePlan.Step> plan(String targetName, LabelSelector labels, boolean acceptsLoss) {
    BackupIndex index = index(targetName);
    host.catalogCache().catchUp();
    List<RestorePlan.Local> here =
        host.catalogCache().volumes().stream()
            .filter(volume -> !volume.isDeleted())
            .map(volume -> local(targetName, volume))
            .toList();
    return RestorePlan.of(RestoreChoice.all(index, acceptsLoss), here, labels);
  }

  private RestorePlan.Local local(String target, Volume volume) {
    String id = volume.id().toString();
    Optional<Standby> standby = tables.standbys().cached(id);
    return new RestorePlan.Local(
        id,
        volume.name().value(),
        standby.map(Standby::source).orElseGet(() -> tables.status(target, id).notes().origin()),
        host.imports().read(volume.id()).filter(Restores::isNewRestore).isPresent(),
        standby.isPresent(),
        running(volume)
            .filter(job -> job.order().kind() == BackupJob.Kind.RESTORE)
            .map(BackupJob::operation)
            .orElse(""));
  }

  /** Whether the mark is that of a volume that a restore has made, and not finished. */
  private static boolean isNewRestore(ImportMark mark) {
    return isRestore(mark) && mark.lineageNumber() == 0;
  }

  static Optional<String> lossWarning(BackupRoot root) {
    return Optional.of(root)
        .filter(BackupRoot::followsLoss)
        .map(
            its ->
                "the volume may have lost data before backup "
                    + its.name().id()
                    + (its.beforeLoss().equals(CreateBackupTask.NO_INTACT_BACKUP)
                        ? ""
                        : "; for the last one before the loss, say --backup " + its.beforeLoss()));
  }

  /** Why a backup that follows a loss of data isn't taken by default. */
  static String lossRefusal(BackupRoot root) {
    return lossWarning(root).orElseThrow() + "; to use it all the same, say --accept-loss";
  }

  private static Optional<BackupRoot> newestIntact(List<BackupRoot> backups) {
    return backups.stream().filter(root -> !root.followsLoss()).max(BackupRoot.BY_DESCENT);
  }

  private void requireUnfinished(
      BackupJob.Order order, Volume volume, BackupRoot root, VolumeSpec original) {
    if (order.kind() != BackupJob.Kind.RESTORE
        || host.imports().read(volume.id()).filter(Restores::isNewRestore).isEmpty()
        || volume.sizeBytes() > root.sizeBytes()
        || volume.fixed().blockBytes() != original.fixed().blockBytes()) {
      throw exists(volume.name());
    }
    requireIdle(volume);
  }

  private void requireIdle(Volume volume) {
    running(volume)
        .ifPresent(
            job -> {
              throw BackupException.conflict(
                  "volume '%s' is being %s; wait, or run 'sandrift backup cancel %s'"
                      .formatted(
                          volume.name(),
                          job.order().kind() == BackupJob.Kind.CREATE ? "backed up" : "restored",
                          job.operation()));
            });
  }

  private Optional<BackupJob> running(Volume volume) {
    return tables
        .unfinished()
        .filter(
            job ->
                job.order().kind() != BackupJob.Kind.VERIFY && job.concerns(volume.id().toString()))
        .findAny();
  }

  private static BackupException exists(VolumeName name) {
    return BackupException.conflict(
        "volume '"
            + name
            + "' exists; choose another name with --as, or overwrite it with --into "
            + name);
  }

  private void create(VolumeId id, VolumeSpec spec) {
    if (!host.standbys().create(id, spec, CompanionZnodes.NONE).volume().id().equals(id)) {
      host.imports().update(id, mark -> Optional.empty());
      host.access().remove(id);
      throw exists(spec.name());
    }
  }

  private ImportMark mark(BackupJob job, VolumeName name, BackupRoot root) {
    boolean isStandby = job.order().kind() == BackupJob.Kind.FOLLOW;
    String target = job.order().target();
    return new ImportMark(
        isStandby ? RestoreTask.STANDBY_MARK : RestoreTask.RESTORE_MARK + job.id(),
        name,
        isStandby
            ? "the backups at '%s', as a standby until 'sandrift backup promote'".formatted(target)
            : "backup %s at '%s'".formatted(root.name().id(), target),
        host.clock().instant().truncatedTo(ChronoUnit.SECONDS),
        "",
        0);
  }

  /**
   * Queues a job if the target has a newer backup than a standby volume, and returns the one that
   * runs.
   */
  Optional<BackupJob> update(String volumeId, BackupIndex index) {
    Volume volume = host.findVolume(volumeId).orElse(null);
    if (volume == null || running(volume).isPresent()) {
      return Optional.ofNullable(volume).flatMap(this::running);
    }
    Standby standby = tables.standbys().read(volumeId).filter(its -> !its.promoting()).orElse(null);
    if (standby == null) {
      return Optional.empty();
    }
    if (!standby.earlier().isEmpty()) {
      prune(volumeId);
    }
    List<BackupName> names =
        index.names().stream().filter(name -> name.volume().equals(standby.source())).toList();
    List<BackupRoot> backups = index.counted(index.readable(names));
    BackupRoot newest = backups.stream().max(BackupRoot.BY_DESCENT).orElse(null);
    // The access rules count even if the standby doesn't take that backup's data.
    index
        .newest(names)
        .ifPresent(root -> new StandbyAccess(host, tables).follow(volume, standby, root));
    String behind =
        backups.size() < names.size()
                && backups.stream()
                    .map(BackupRoot::name)
                    .noneMatch(index.last(standby.source())::equals)
            ? "the root of a newer backup is damaged"
            : StandbyPoller.behind(
                newest,
                newest == null ? List.of() : index.namesakes(newest),
                host.clock().instant());
    tables.changeStandby(volumeId, its -> its.withLagReason(behind));
    Standby.Applied applied = standby.applied();
    boolean isIntact =
        applied != null
            && !standby.isInDoubt(host.losses(volume))
            && host.snapshot(volume, applied.snapshot()).isPresent();
    Optional<BackupRoot> newer =
        newestIntact(backups).filter(root -> standby.needs(root, isIntact));
    if (newer.isEmpty()) {
      tables.changeStandby(volumeId, its -> its.failed(null));
    }
    return newer.flatMap(root -> queue(standby, volume, root));
  }

  /** A job records its backup before it ends, so the jobs are read before the standbys. */
  private void prune(String volumeId) {
    Set<String> arriving =
        tables
            .unfinished()
            .filter(job -> job.order().kind() == BackupJob.Kind.FOLLOW)
            .map(job -> Objects.requireNonNull(job.parts().get(0).backup()).id())
            .collect(Collectors.toSet());
    tables.changeStandby(volumeId, its -> group(its).pruned(arriving));
  }

  /** Reads the partners anew, and leaves out those in the trash. */
  private StandbyGroup group(Standby standby) {
    tables.sync();
    return StandbyGroup.of(
        standby,
        StandbyGroup.of(standby, standbys().stream()).partners().stream()
            .map(Standby::volume)
            .filter(
                id -> host.catalogCache().volume(id).filter(its -> !its.isDeleted()).isPresent())
            .flatMap(id -> tables.standbys().read(id.toString()).stream()));
  }

  private Optional<BackupJob> queue(Standby standby, Volume volume, BackupRoot root) {
    BackupJob.Order order =
        new BackupJob.Order(
            BackupJob.Kind.FOLLOW, standby.target(), "", host.clock().instant(), 0, false);
    BackupJob job = BackupJob.queued(order, List.of(BackupJob.Part.of(volume, root.name())));
    // Two jobs must never write one volume, so only the one that the standby's record names may.
    String id = volume.id().toString();
    if (!standby.job().isEmpty() && !tables.hasEnded(standby.job())) {
      return tables.jobs().read(standby.job());
    }
    if (tables
        .standbys()
        .update(
            id,
            stored ->
                stored.map(its -> its.job().equals(standby.job()) ? its.writtenBy(job.id()) : its))
        .filter(its -> its.job().equals(job.id()))
        .isEmpty()) {
      return running(volume);
    }
    tables.jobs().create(job.id(), job);
    return Optional.of(job);
  }

  /**
   * The job that applies a newer backup to a standby volume or its group; empty if the target has
   * none, or doesn't answer soon. A running job counts only if the target answers, since it would
   * wait an hour for one that was lost with the first site. Reading the roots of a target that
   * answers may take longer.
   */
  public Optional<BackupJob> catchUp(Volume volume) {
    Standby own = standby(volume);
    if (own.held(own.agreed()).isPresent()) {
      return Optional.empty();
    }
    try (Worker looking = new Worker("backup-promotion")) {
      return looking
          .submit(() -> index(own.target()))
          .orTimeout(POLL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .thenApply(
              index ->
                  group(own)
                      .catchingUp()
                      .map(its -> its.volume().toString())
                      // The first attempt finds no job if the watch is queueing one just then.
                      .flatMap(id -> update(id, index).or(() -> update(id, index)).stream())
                      .findFirst())
          .exceptionally(failure -> Optional.empty())
          .join();
    }
  }

  /**
   * Opens a standby volume to hosts with its group's last complete backup.
   *
   * @param isForced whether to open it even if the rest of its group can't have the same backup
   */
  public Promoted promote(Volume volume, boolean isForced) {
    String id = volume.id().toString();
    Standby found = standby(volume);
    Standby.Applied complete = found.applied();
    if (complete == null || host.snapshot(volume, complete.snapshot()).isEmpty()) {
      throw BackupException.conflict(
          "standby volume '%s' has no complete backup; wait for one, or delete it and restore"
              .formatted(volume.name()));
    }
    if (found.isInDoubt(host.losses(volume))) {
      throw BackupException.conflict(
          "standby volume '%s' may have lost data; repeat once it was compared with its backup, or clone %s to use the data as they are"
              .formatted(volume.name(), new SnapshotName(volume.name(), complete.snapshot())));
    }
    volume.requireUnprotected("promoted");
    // A promotion that has begun must be able to end.
    Optional<String> obstacle =
        isForced || found.promoting() ? Optional.empty() : group(found).obstacle();
    if (obstacle.isPresent()) {
      throw BackupException.conflict(
          "standby volume '%s' wouldn't fit its group: %s; to promote it all the same, say --force"
              .formatted(volume.name(), obstacle.get()));
    }
    tables.changeStandby(id, Standby::beingPromoted);
    running(volume)
        .ifPresent(
            job ->
                tables
                    .jobs()
                    .update(
                        job.id(), stored -> stored.map(its -> its.failing(BackupJob.CANCELLED))));
    Standby last = standby(volume);
    Standby.Applied newest = Objects.requireNonNull(last.applied());
    Standby.Applied agreed = agree(group(last));
    Standby.Applied taken = host.snapshot(volume, agreed.snapshot()).isPresent() ? agreed : newest;
    List<String> warnings = new ArrayList<>(group(last).mismatch(taken).stream().toList());
    if (isClosed(volume)) {
      Precondition isStillClosed = () -> requireClosed(volume);
      // Even an unchanged volume is rolled back, since a job may have marked it as damaged.
      host.standbys().rollBack(volume, newest.snapshot(), isStillClosed);
      if (!taken.equals(newest)) {
        SnapshotPoint newer =
            host.snapshots()
                .rollBackIf(isStillClosed, volume, taken.snapshot(), true)
                .orElseThrow();
        warnings.add(
            "the rest of its group lacks the newer backup %s; to use that all the same, run 'sandrift snapshot rollback %s'"
                .formatted(newest.backup(), new SnapshotName(volume.name(), newer.name())));
      }
      host.imports().update(volume.id(), mark -> mark.filter(its -> !isStandby(its)));
      host.standbys().announceOpening();
    }
    tables.standbys().delete(id);
    last.held().forEach(its -> snapshots.delete(new SnapshotName(volume.name(), its.snapshot())));
    return new Promoted(last, taken, warnings);
  }

  /**
   * Makes all standbys of a group agree on one backup. Concurrent promotions update them in the
   * same order, so the first one decides.
   */
  private Standby.Applied agree(StandbyGroup group) {
    Standby.Applied moment = group.promotionBackup().orElseThrow();
    for (VolumeId member :
        Stream.concat(Stream.of(group.own()), group.partners().stream())
            .map(Standby::volume)
            .sorted()
            .toList()) {
      String proposed = moment.backup();
      moment =
          tables
              .standbys()
              .update(member.toString(), stored -> stored.map(its -> its.agreeingOn(proposed)))
              .flatMap(its -> group.own().held(its.agreed()))
              .orElse(moment);
    }
    return moment;
  }

  private List<CuratorOp> requireClosed(Volume volume) {
    return host.imports()
        .operations(
            volume.id(),
            mark -> {
              if (mark.filter(Restores::isStandby).isEmpty()) {
                throw new LineageException(
                    LineageException.Reason.REFUSED,
                    "another command has just promoted volume '" + volume.name() + "'");
              }
              return mark;
            });
  }

  private boolean isClosed(Volume volume) {
    tables.sync();
    return host.imports().read(volume.id()).filter(Restores::isStandby).isPresent();
  }

  public Standby standby(Volume volume) {
    return tables
        .standbys()
        .read(volume.id().toString())
        .orElseThrow(
            () ->
                BackupException.conflict(
                    "volume '"
                        + volume.name()
                        + "' is no standby; 'sandrift backup status' shows those"));
  }
}
