package io.sandrift.server.backup;

import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.Lineages;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backup service of one server, and its entry point for the admin API. It creates, lists,
 * verifies and deletes the cluster's backups, and owns the job runner and the scheduler. Safe for
 * all threads; blocks on ZooKeeper and the targets.
 *
 * <p>Methods throw {@link BackupException} for a refusal, {@link TargetException} for a target's
 * failure, and {@link CatalogException} when ZooKeeper doesn't answer.
 */
public final class Backups implements AutoCloseable {

  static final int MAX_VOLUMES_AT_ONCE = 64;

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;
  private final BackupHealth health;
  private final Restores restores;
  private final BackupJobRunner runner;
  private final BackupScheduler scheduler;
  private final Worker requests;

  public Backups(BackupContext host) {
    this.requests = new Worker("backup-requests", 4);
    this.host = host;
    this.tables = BackupTables.of(host.zookeeper());
    this.targets = new BackupTargets(host, tables);
    this.health = new BackupHealth(host, tables);
    JobSnapshots snapshots = new JobSnapshots(host, tables);
    this.restores = new Restores(host, tables, targets, snapshots);
    BackupJobTask restore = new RestoreTask(host, tables, snapshots);
    this.runner =
        new BackupJobRunner(
            host,
            tables,
            targets,
            Map.of(
                BackupJob.Kind.CREATE,
                    new CreateBackupTask(host, tables, targets, health, snapshots),
                BackupJob.Kind.RESTORE, restore,
                BackupJob.Kind.FOLLOW, restore,
                BackupJob.Kind.VERIFY, new VerifyTask(host, tables),
                BackupJob.Kind.COLLECT, new GarbageCollectionTask(host, tables, targets)));
    this.scheduler =
        new BackupScheduler(
            host, tables, health, new StandbyPoller(host, tables, targets, restores));
  }

  /** Reads the tables. Jobs run once this server is a member. */
  public void start() {
    tables.start();
    targets.serveProbes(requests);
    runner.start();
    scheduler.start();
  }

  public BackupTargets targets() {
    return targets;
  }

  public Restores restores() {
    return restores;
  }

  public DeletedVolumeBackups ofDeletedVolumes() {
    return new DeletedVolumeBackups(host, tables, targets);
  }

  public BackupHealth health() {
    return health;
  }

  /** What this server's jobs have read from volumes and targets. */
  public long readBytes() {
    return runner.readBytes();
  }

  /** What this server's jobs have written to targets and volumes. */
  public long writtenBytes() {
    return runner.writtenBytes();
  }

  /** The running and the latest jobs, oldest first. Doesn't block. */
  public List<BackupJob> jobs() {
    return List.copyOf(tables.jobs().cached().values());
  }

  /** Asks ZooKeeper, because another server may just have begun the job. */
  public Optional<BackupJob> job(String operation) {
    tables.sync();
    return Optional.of(operation)
        .filter(its -> its.matches("backup-[0-9a-f-]{24}"))
        .flatMap(its -> tables.jobs().read(its.substring(its.indexOf('-') + 1)));
  }

  public BackupStatus status(String target, String volume) {
    return tables.cachedStatus(target, volume);
  }

  public List<BackupSchedule> schedules() {
    return List.copyOf(tables.schedules().cached().values());
  }

  /** Sets a schedule, and returns the one for the same volumes and target that it replaces. */
  public Optional<BackupSchedule> schedule(BackupSchedule schedule) {
    targets.writable(schedule.target());
    scheduler.adoptEarlierBackups();
    Optional<BackupSchedule> replaced = tables.schedules().read(schedule.id());
    tables.schedules().put(schedule.id(), replaced.map(schedule::replacing).orElse(schedule));
    return replaced;
  }

  /**
   * Accepts a volume as it is after a loss of data, and begins the backups that tell its standbys.
   */
  public List<BackupJob> acceptLoss(Volume volume, String by) {
    long losses = host.losses(volume);
    String id = volume.id().toString();
    Lineages lineages = host.snapshots().lineages();
    MarkRules.require(volume.name(), host.imports().read(volume.id()), MarkRules.Action.COPY);
    boolean isDamaged = lineages.isDamaged(volume);
    List<BackupTarget> waiting =
        targets.all().stream()
            .filter(BackupTarget::writable)
            .filter(
                target -> {
                  BackupStatus status = tables.status(target.name(), id);
                  return status.hasLoss(losses) || (isDamaged && status.newest() != null);
                })
            .toList();
    // Refused while a backup runs, which may have been marked already.
    waiting.forEach(target -> requireIdle(target.name(), volume));
    lineages.setDamaged(volume, false);
    List<BackupJob> begun = new ArrayList<>();
    for (BackupTarget target : waiting) {
      tables.changeStatus(target.name(), id, status -> status.accepting(losses));
      begun.add(
          create(
              new BackupJob.Order(
                  BackupJob.Kind.CREATE, target.name(), by, host.clock().instant(), 0, false),
              List.of(volume)));
    }
    return begun;
  }

  /**
   * Refuses a user's backup of a damaged volume. Scheduled backups continue, since they are marked
   * as following a loss.
   */
  public void requireUndamaged(Volume volume) {
    if (host.imports().read(volume.id()).isEmpty()
        && host.snapshots().lineages().isDamaged(volume)) {
      throw DamageMarks.refusal(volume.name());
    }
  }

  private void requireIdle(String target, Volume volume) {
    tables
        .unfinished(BackupJob.Kind.CREATE, target)
        .filter(job -> job.concerns(volume.id().toString()))
        .findAny()
        .ifPresent(
            job -> {
              throw BackupException.conflict(
                  "volume '%s' is being backed up; see 'sandrift operation show %s'"
                      .formatted(volume.name(), job.operation()));
            });
  }

  public void removeSchedule(String id) {
    scheduler.adoptEarlierBackups();
    if (!id.matches("[a-z0-9-]+") || !tables.schedules().delete(id)) {
      throw BackupException.notFound(
          "there is no such schedule; 'sandrift backup status' shows all");
    }
  }

  /** Queues a backup of volumes, all at the same point in time. */
  public BackupJob create(BackupJob.Order order, List<Volume> volumes) {
    targets.writable(order.target());
    if (volumes.isEmpty()
        || volumes.size() > MAX_VOLUMES_AT_ONCE
        || Set.copyOf(volumes).size() < volumes.size()) {
      throw new IllegalArgumentException(
          "name 1 to " + MAX_VOLUMES_AT_ONCE + " volumes, each once");
    }
    volumes.forEach(volume -> requireIdle(order.target(), volume));
    return tables.queue(
        order, volumes.stream().map(volume -> BackupJob.Part.of(volume, null)).toList());
  }

  /**
   * A target's backups.
   *
   * @param incomplete those that lack other volumes of their group
   * @param warning says that others may be hidden
   */
  public record Listed(
      List<BackupIndex.Entry> entries, Set<BackupName> incomplete, Optional<String> warning) {}

  /**
   * Reads the backups from the target.
   *
   * @param volume a name or an id; empty for all
   */
  public Listed list(String target, String volume) {
    BackupTarget found = targets.get(target);
    BackupIndex index = index(found);
    List<BackupIndex.Entry> entries =
        index.read(volume.isEmpty() ? index.names() : named(found, index, volume).all());
    return new Listed(
        entries,
        entries.stream()
            .flatMap(entry -> Stream.ofNullable(entry.root()))
            .filter(root -> !index.isComplete(root))
            .map(BackupRoot::name)
            .collect(Collectors.toSet()),
        index.contents().warning());
  }

  private BackupNameResolver named(BackupTarget target, BackupIndex index, String volume) {
    return new BackupNameResolver(host, tables, target, index, volume);
  }

  private BackupIndex index(BackupTarget target) {
    return new BackupIndex(targets.open(target), tables.ledger(target).read());
  }

  /**
   * @param volume a name or an id; empty for all
   * @param backup an id; empty for all of the volume
   */
  public BackupJob verify(BackupJob.Order order, String volume, String backup) {
    BackupTarget target = targets.get(order.target());
    BackupIndex index = index(target);
    if (!backup.isEmpty()) {
      BackupName name = named(target, index, volume).find(backup);
      return tables.queue(order, List.of(BackupJob.Part.of(name.volume(), volume, name)));
    }
    List<BackupName> names = volume.isEmpty() ? List.of() : named(target, index, volume).all();
    return tables.queue(
        order,
        names.stream()
            .map(BackupName::volume)
            .distinct()
            .map(id -> BackupJob.Part.of(id, volume, null))
            .toList());
  }

  /** Deletes a backup, and begins a collection unless one is running. */
  public void delete(BackupJob.Order collection, String volume, String backup) {
    BackupTarget target = targets.writable(collection.target());
    BackupIndex index = index(target);
    BackupName name = named(target, index, volume).find(backup);
    Instant lockedUntil = targets.open(target).lockedUntil(name);
    if (lockedUntil.isAfter(host.clock().instant())) {
      throw BackupException.conflict(
          "backup %s is immutable until %s; nobody can delete it before"
              .formatted(name.id(), lockedUntil));
    }
    TargetLedger.Store ledger = tables.ledger(target);
    if (ledger.read().deleted().size() >= TargetLedger.MAX_DELETED) {
      throw BackupException.conflict(
          "too many deleted backups wait for 'sandrift backup collect'; run that first");
    }
    List<BackupName> rest =
        index.namesOf(name.volume()).stream().filter(other -> !other.equals(name)).toList();
    BackupStatus.Newest newest =
        index
            .newest(rest)
            .map(root -> new BackupStatus.Newest(root.name().id(), root.taken()))
            .orElse(null);
    TargetLedger after = ledger.update(before -> before.delete(List.of(name)));
    if (tables.status(target.name(), name.volume()).damageOf(name.id()).hasAny()) {
      tables.markRunningBackupsUnverified(target.name(), after);
    }
    tables.changeStatus(
        target.name(),
        name.volume(),
        status ->
            (status.newest() != null && status.newest().id().equals(name.id())
                    ? status.withNewest(newest)
                    : status)
                .with(status.verified().retaining(id -> !id.equals(name.id()))));
    if (tables.unfinished(BackupJob.Kind.COLLECT, target.name()).findAny().isEmpty()) {
      tables.queue(collection, List.of());
    }
  }

  public BackupJob collect(BackupJob.Order order) {
    targets.writable(order.target());
    return tables.queue(order, List.of());
  }

  /** Asks a job to end. Its leader cleans up. */
  public void cancel(String operation) {
    BackupJob job =
        job(operation)
            .orElseThrow(
                () ->
                    BackupException.notFound(
                        "there is no such job; 'sandrift backup status' shows the running ones"));
    tables.jobs().update(job.id(), stored -> stored.map(its -> its.failing(BackupJob.CANCELLED)));
  }

  @Override
  public void close() {
    scheduler.close();
    runner.close();
    requests.close();
    tables.close();
  }
}
