package io.sandrift.server.backup;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the backups, verifications and garbage collections that are due, triggers the updates of
 * standby volumes, and deletes obsolete records from ZooKeeper. It acts only on the cluster's first
 * server ({@link Membership#isFirst}), and keeps no state that matters, so any server can take
 * over.
 */
final class BackupScheduler implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** The interval between two collections at a target that has deleted backups. */
  private static final Duration COLLECT_EVERY = Duration.ofHours(1);

  private static final Duration POLL_EVERY = Duration.ofSeconds(10);

  /**
   * The maximum number of queued jobs for each server, kind and target, not counting those that
   * wait.
   */
  private static final int MAX_QUEUED = 4;

  private static final int ENDED_JOBS_KEPT = 100;

  /** An ended job is kept at least this long, so that a command that polls it sees its result. */
  private static final Duration MIN_ENDED_JOB_RETENTION = Duration.ofMinutes(1);

  /** Longer than a restore takes to create its volume, and than its ZooKeeper session. */
  private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(40);

  private final Map<VolumeId, Long> orphanedSince = new HashMap<>();
  private final BackupContext host;
  private final BackupTables tables;
  private final BackupHealth health;
  private final StandbyPoller standbys;
  private final Worker thread;

  private long polledAtNanos;

  BackupScheduler(
      BackupContext host, BackupTables tables, BackupHealth health, StandbyPoller standbys) {
    this.thread = new Worker("backup-schedules");
    this.polledAtNanos = System.nanoTime() - POLL_EVERY.toNanos();
    this.host = host;
    this.tables = tables;
    this.health = health;
    this.standbys = standbys;
  }

  void start() {
    OnDemandTask rounds = thread.whileNeeded(PAUSE, this::runOnce);
    tables.targets().onChange(name -> rounds.wake());
    rounds.wake();
  }

  private boolean runOnce() {
    List<Member> servers = host.membership().members();
    boolean hasTargets = !tables.targets().cached().isEmpty();
    if (Membership.isFirst(host.self(), servers.stream().map(Member::id).toList())) {
      try {
        adoptEarlierBackups();
        queueDueJobs(host.clock().instant(), MAX_QUEUED * servers.size());
        if (!hasTargets || System.nanoTime() - polledAtNanos >= POLL_EVERY.toNanos()) {
          polledAtNanos = System.nanoTime();
          standbys.poll();
          removeObsoleteRecords();
        }
      } catch (CatalogException e) {
        log.debug("Backup schedules wait for ZooKeeper: {}", e.getMessage());
      }
    }
    return hasTargets || !orphanedSince.isEmpty();
  }

  private void queueDueJobs(Instant now, int maxQueued) {
    List<BackupCoverage> coverages = new ArrayList<>(health.coverages());
    coverages.sort(
        Comparator.comparing(
            its -> Objects.requireNonNullElse(its.status().lastScheduled(), Instant.EPOCH)));
    for (List<BackupCoverage> group : BackupCoverage.groups(coverages, host.prefixes().get())) {
      queueIfDue(BackupJob.Kind.CREATE, group, its -> its.isBackupDue(now), maxQueued);
      for (BackupCoverage one : group) {
        queueIfDue(
            BackupJob.Kind.VERIFY, List.of(one), its -> its.isVerificationDue(now), maxQueued);
      }
    }
    for (BackupTarget target : tables.targets().cached().values()) {
      if (target.writable() && host.clock().doubt().isEmpty() && isCollectionDue(target, now)) {
        tables.queue(
            new BackupJob.Order(BackupJob.Kind.COLLECT, target.name(), "", now, 0, false),
            List.of());
      }
    }
  }

  /** Queues one job for all volumes of a group, if it is due for any of them. */
  private void queueIfDue(
      BackupJob.Kind kind,
      List<BackupCoverage> group,
      Predicate<BackupCoverage> isDue,
      int maxQueued) {
    if (group.stream().noneMatch(isDue)) {
      return;
    }
    String target = group.get(0).status().target();
    List<BackupJob.Part> parts =
        group.stream().map(seen -> BackupJob.Part.of(seen.volume(), null)).toList();
    List<BackupJob> queued = tables.unfinished(kind, target).toList();
    // The status is read after the jobs, because a job records its result before it ends.
    if (queued.stream().filter(job -> !job.waits()).count() < maxQueued
        && queued.stream()
            .noneMatch(job -> parts.stream().anyMatch(its -> job.concerns(its.volume())))
        && group.stream().map(this::withCurrentStatus).anyMatch(isDue)) {
      tables.queue(
          new BackupJob.Order(
              kind,
              target,
              "",
              host.clock().instant(),
              BackupCoverage.bytesPerSecond(group),
              false),
          parts);
    }
  }

  private BackupCoverage withCurrentStatus(BackupCoverage seen) {
    BackupStatus status = tables.status(seen.status().target(), seen.status().volume());
    return new BackupCoverage(seen.volume(), status, seen.schedules());
  }

  private boolean isCollectionDue(BackupTarget target, Instant now) {
    TargetLedger ledger = tables.ledgers().cached(target.repository()).orElse(null);
    if (ledger == null || (!ledger.hasGarbage() && target.collectionFailure().isEmpty())) {
      return false;
    }
    boolean isPressing = ledger.deleted().size() >= TargetLedger.MAX_DELETED / 2;
    Instant recently = now.minus(isPressing ? BackupCoverage.RETRY_AFTER : COLLECT_EVERY);
    // A date in the future is from a clock that was ahead.
    Predicate<Instant> isLongAgo =
        time -> time.isBefore(recently) || time.isAfter(now.plus(COLLECT_EVERY));
    return isLongAgo.test(Instant.ofEpochMilli(ledger.generation()))
        && tables.jobs().cached().values().stream()
            .filter(
                job ->
                    job.order().kind() == BackupJob.Kind.COLLECT
                        && job.order().target().equals(target.name()))
            .allMatch(job -> job.hasEnded() && isLongAgo.test(job.order().at()));
  }

  /**
   * Backups of version 0.2 name neither their rules nor a count of losses, so the first ones seen
   * are noted.
   */
  void adoptEarlierBackups() {
    for (BackupCoverage coverage : health.coverages()) {
      BackupStatus seen = coverage.status();
      if (seen.newest() != null && seen.notes().firstRules() == null) {
        tables.changeStatus(
            seen.target(),
            seen.volume(),
            status ->
                status.adopting(host.countedLosses(coverage.volume()), coverage.rules().toList()));
      }
    }
  }

  private void removeObsoleteRecords() {
    forgetAbandonedRestores();
    Instant seen = host.clock().instant().minus(MIN_ENDED_JOB_RETENTION);
    tables.jobs().cached().values().stream()
        .filter(job -> job.ended() != null && job.ended().isBefore(seen))
        .sorted(Comparator.comparing(BackupJob::id).reversed())
        .skip(ENDED_JOBS_KEPT)
        .forEach(job -> tables.jobs().delete(job.id()));
    tables.standbys().cached().keySet().stream()
        .filter(this::isGone)
        .forEach(tables.standbys()::delete);
    tables.schedules().cached().values().stream()
        .filter(
            schedule ->
                schedule.scope() == BackupSchedule.Scope.VOLUME && isGone(schedule.selector()))
        .forEach(schedule -> tables.schedules().delete(schedule.id()));
    removeObsoleteStatuses();
  }

  private void removeObsoleteStatuses() {
    List<BackupStatus> absent =
        tables.statuses().cached().values().stream()
            .filter(status -> host.catalogCache().volume(VolumeId.parse(status.volume())).isEmpty())
            .toList();
    Predicate<String> isWritable =
        target -> tables.targets().cached(target).filter(BackupTarget::writable).isPresent();
    for (BackupStatus status :
        ObsoleteStatuses.among(absent, isWritable, host.clock().earliest())) {
      if (isGone(status.volume())) {
        // It stays if a verification has just changed it.
        tables
            .statuses()
            .update(
                BackupStatus.key(status.target(), status.volume()),
                stored -> stored.filter(its -> !its.equals(status)));
      }
    }
  }

  /**
   * A restore writes its mark and its access list before it creates the volume, and may die
   * between.
   */
  private void forgetAbandonedRestores() {
    Set<VolumeId> orphans =
        host.imports().cached().keySet().stream()
            .filter(id -> isGone(id.toString()))
            .collect(Collectors.toSet());
    orphanedSince.keySet().retainAll(orphans);
    long now = System.nanoTime();
    for (VolumeId id : orphans) {
      if (now - orphanedSince.computeIfAbsent(id, first -> now) >= CREATION_TIMEOUT.toNanos()) {
        host.access().remove(id);
        host.imports().update(id, mark -> Optional.empty());
      }
    }
  }

  /** A volume in the trash isn't gone, and keeps its schedules. */
  private boolean isGone(String volume) {
    VolumeId id = VolumeId.parse(volume);
    if (host.catalogCache().volume(id).isPresent() || !host.catalogCache().unreadable().isEmpty()) {
      return false;
    }
    host.catalogCache().catchUp();
    return host.catalogCache().volume(id).isEmpty();
  }

  @Override
  public void close() {
    thread.close();
    standbys.close();
  }
}
