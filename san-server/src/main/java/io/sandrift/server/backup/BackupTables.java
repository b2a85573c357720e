package io.sandrift.server.backup;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;

/**
 * Gives access to the ZooKeeper tables of the backup service: targets, schedules, statuses, standby
 * volumes, jobs and ledgers. A ledger lists the running jobs and the deleted backups of one target,
 * so that garbage collection can run safely beside those jobs. Safe for all threads; changes block.
 */
record BackupTables(
    CuratorFramework zookeeper,
    ZnodeTable<BackupTarget> targets,
    ZnodeTable<BackupSchedule> schedules,
    ZnodeTable<BackupStatus> statuses,
    ZnodeTable<Standby> standbys,
    ZnodeTable<BackupJob> jobs,
    ZnodeTable<TargetLedger> ledgers)
    implements AutoCloseable {

  private static final int FORMAT = 1;
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);

  static BackupTables of(CuratorFramework zookeeper) {
    return new BackupTables(
        zookeeper,
        table(zookeeper, ZnodeTree.BACKUP_TARGETS.path(), BackupTarget.class),
        table(zookeeper, ZnodeTree.BACKUP_SCHEDULES.path(), BackupSchedule.class),
        table(zookeeper, ZnodeTree.BACKUP_STATUSES.path(), BackupStatus.class),
        table(zookeeper, ZnodeTree.BACKUP_STANDBYS.path(), Standby.class),
        table(zookeeper, ZnodeTree.BACKUP_JOBS.path(), BackupJob.class),
        table(zookeeper, ZnodeTree.BACKUP_LEDGERS.path(), TargetLedger.class));
  }

  private static <T> ZnodeTable<T> table(CuratorFramework zookeeper, String path, Class<T> type) {
    return ZnodeTable.beneath(
        zookeeper, path, ZnodeTable.Format.json(FORMAT, type, CatalogException::ofTable));
  }

  private List<ZnodeTable<?>> all() {
    return List.of(targets, schedules, statuses, standbys, jobs, ledgers);
  }

  void start() {
    all().forEach(ZnodeTable::start);
    all().forEach(table -> table.awaitLoaded(LOAD_TIMEOUT));
  }

  /** Makes later reads include every change that any server has completed. */
  void sync() {
    try {
      QuorumSync.send(zookeeper).get(10, TimeUnit.SECONDS);
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new UnavailableException("ZooKeeper doesn't answer; check that it runs", e);
    }
  }

  TargetLedger.Store ledger(BackupTarget target) {
    return new TargetLedger.Store() {
      @Override
      public TargetLedger read() {
        sync();
        return ledgers.read(target.repository()).orElse(TargetLedger.EMPTY);
      }

      @Override
      public TargetLedger update(UnaryOperator<TargetLedger> change) {
        sync();
        return ledgers
            .update(
                target.repository(),
                before -> Optional.of(change.apply(before.orElse(TargetLedger.EMPTY))))
            .orElseThrow();
      }
    };
  }

  BackupStatus status(String target, String volume) {
    return statuses
        .read(BackupStatus.key(target, volume))
        .orElseGet(() -> BackupStatus.empty(target, volume));
  }

  BackupStatus cachedStatus(String target, String volume) {
    return statuses
        .cached(BackupStatus.key(target, volume))
        .orElseGet(() -> BackupStatus.empty(target, volume));
  }

  /** Reads the schedules from ZooKeeper, because a user may just have asked to keep more. */
  BackupCoverage coverage(String target, Volume volume) {
    return new BackupCoverage(
        volume,
        status(target, volume.id().toString()),
        Znodes.children(zookeeper, ZnodeTree.BACKUP_SCHEDULES.path()).stream()
            .flatMap(key -> schedules.read(key).stream())
            .filter(schedule -> schedule.target().equals(target) && schedule.covers(volume))
            .toList());
  }

  void changeStatus(String target, String volume, UnaryOperator<BackupStatus> change) {
    statuses.update(
        BackupStatus.key(target, volume),
        before ->
            Optional.of(change.apply(before.orElseGet(() -> BackupStatus.empty(target, volume)))));
  }

  /** Makes the running backups check their pieces, since they can't know of the latest damage. */
  void markRunningBackupsUnverified(String target, TargetLedger ledger) {
    ledger.users().values().stream()
        .map(TargetLedger.User::writes)
        .filter(Objects::nonNull)
        .forEach(
            backup ->
                changeStatus(
                    target, backup.volume(), status -> status.withUnverified(backup.id())));
  }

  /** Queues a verification of a volume's backups, unless one is queued. */
  void queueVerification(BackupJob after, String volume, String name, Instant now) {
    BackupJob.Order order = after.order();
    if (unfinished(BackupJob.Kind.VERIFY, order.target())
        .noneMatch(other -> other.concerns(volume))) {
      queue(
          new BackupJob.Order(
              BackupJob.Kind.VERIFY, order.target(), "", now, order.bytesPerSecond(), false),
          List.of(BackupJob.Part.of(volume, name, null)));
    }
  }

  void changeStandby(String volume, UnaryOperator<Standby> change) {
    standbys.update(volume, before -> before.map(change));
  }

  BackupJob queue(BackupJob.Order order, List<BackupJob.Part> parts) {
    BackupJob job = BackupJob.queued(order, parts);
    jobs.create(job.id(), job);
    return job;
  }

  /** The jobs that haven't ended, oldest first. Doesn't block. */
  Stream<BackupJob> unfinished() {
    return jobs.cached().values().stream().filter(job -> !job.hasEnded());
  }

  Stream<BackupJob> unfinished(BackupJob.Kind kind, String target) {
    return unfinished()
        .filter(job -> job.order().kind() == kind && job.order().target().equals(target));
  }

  /** Asks ZooKeeper; a job that is no longer listed has ended. */
  boolean hasEnded(String job) {
    return jobs.read(job).map(BackupJob::hasEnded).orElse(true);
  }

  @Override
  public void close() {
    all().forEach(ZnodeTable::close);
  }
}
