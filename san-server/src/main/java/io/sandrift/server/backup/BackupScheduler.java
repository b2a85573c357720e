package io.sandrift.server.backup;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.task.Rounds;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.WrongKeyException;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the jobs that are due, and removes what is no longer needed. It acts at the first server
 * that knows backups, and keeps no state that matters, so any server can take over.
 */
final class BackupScheduler implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);

  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration COLLECT_EVERY = Duration.ofHours(1);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(10);

  /** The maximum number of queued jobs for each server, kind and target; further volumes wait. */
  private static final int MOST_QUEUED = 4;

  /** The prefix of a standby volume's failure message that is retried without a pause. */
  private static final String UNREADABLE = "the target can't be read: ";

  private static final int ENDED_JOBS_KEPT = 100;

  /** A command that watches a job has this long to see its end. */
  private static final Duration ENDED_JOBS_SEEN = Duration.ofMinutes(1);

  private final BackupHost host;
  private final BackupTables tables;
  private final BackupHealth health;
  private final JobSnapshots snapshots;
  private final Restores restores;
  private final Worker thread = new Worker("backup-schedules");
  private final Worker looking = new Worker("backup-standbys", 4);
  private final Set<String> beingLookedAt = ConcurrentHashMap.newKeySet();
  private long lookedAtNanos = System.nanoTime() - LOOK_EVERY.toNanos();

  BackupScheduler(
      BackupHost host,
      BackupTables tables,
      BackupHealth health,
      JobSnapshots snapshots,
      Restores restores) {
    this.host = host;
    this.tables = tables;
    this.health = health;
    this.snapshots = snapshots;
    this.restores = restores;
  }

  void start() {
    Rounds rounds = thread.whileNeeded(PAUSE, this::round);
    tables.targets().onChange(name -> rounds.wake());
    rounds.wake();
  }

  private boolean round() {
    List<Member> servers = host.ableServers();
    boolean hasTargets = !tables.targets().cached().isEmpty();
    if (Membership.isFirst(host.self(), servers.stream().map(Member::id).toList())) {
      try {
        queueDueJobs(host.clock().instant(), MOST_QUEUED * servers.size());
        if (!hasTargets || System.nanoTime() - lookedAtNanos >= LOOK_EVERY.toNanos()) {
          lookedAtNanos = System.nanoTime();
          tables.standbys().cached().forEach(this::look);
          tidy();
        }
      } catch (CatalogException e) {
        log.debug("Backup schedules wait for ZooKeeper: {}", e.getMessage());
      }
    }
    return hasTargets;
  }

  private void queueDueJobs(Instant now, int most) {
    List<Coverage> coverages = new ArrayList<>(health.coverages());
    coverages.sort(
        Comparator.comparing(
            its -> Objects.requireNonNullElse(its.status().lastScheduled(), Instant.EPOCH)));
    for (Coverage coverage : coverages) {
      queueIfDue(BackupJob.Kind.CREATE, coverage, its -> its.isBackupDue(now), most);
      queueIfDue(BackupJob.Kind.VERIFY, coverage, its -> its.isVerificationDue(now), most);
    }
    for (BackupTarget target : tables.targets().cached().values()) {
      if (target.writable() && isCollectionDue(target, now)) {
        tables.queue(
            new BackupJob.Order(BackupJob.Kind.COLLECT, target.name(), "", now, 0, false),
            List.of());
      }
    }
  }

  private void queueIfDue(BackupJob.Kind kind, Coverage seen, Predicate<Coverage> isDue, int most) {
    if (!isDue.test(seen)) {
      return;
    }
    String target = seen.status().target();
    String volume = seen.status().volume();
    List<BackupJob> queued = tables.unfinished(kind, target).toList();
    // The status is read after the jobs, because a job records its result before it ends.
    if (queued.size() < most
        && queued.stream().noneMatch(job -> job.concerns(volume))
        && isDue.test(
            new Coverage(seen.volume(), tables.status(target, volume), seen.schedules()))) {
      tables.queue(
          new BackupJob.Order(
              kind, target, "", host.clock().instant(), seen.bytesPerSecond(), false),
          List.of(BackupJob.Part.of(seen.volume(), null)));
    }
  }

  private boolean isCollectionDue(BackupTarget target, Instant now) {
    TargetLedger ledger = tables.ledgers().cached(target.repository()).orElse(null);
    if (ledger == null || !ledger.hasGarbage()) {
      return false;
    }
    boolean isPressing = ledger.deleted().size() >= TargetLedger.MOST_DELETED / 2;
    Instant recently = now.minus(isPressing ? Coverage.RETRY_AFTER : COLLECT_EVERY);
    return Instant.ofEpochMilli(ledger.generation()).isBefore(recently)
        && tables.jobs().cached().values().stream()
            .filter(
                job ->
                    job.order().kind() == BackupJob.Kind.COLLECT
                        && job.order().target().equals(target.name()))
            .allMatch(job -> job.hasEnded() && job.order().at().isBefore(recently));
  }

  private void look(String volume, Standby standby) {
    BackupStatus.Failure last = standby.failure();
    boolean wasUnreadable = last != null && last.reason().startsWith(UNREADABLE);
    if ((wasUnreadable || Coverage.mayRetry(last, host.clock().instant()))
        && beingLookedAt.add(volume)) {
      looking.execute(
          () -> {
            try {
              restores.update(volume);
            } catch (TargetException | BackupException | WrongKeyException e) {
              BackupStatus.Failure failure =
                  new BackupStatus.Failure(host.clock().instant(), UNREADABLE + e.getMessage());
              if (!wasUnreadable) {
                tables.changeStandby(volume, its -> its.failed(failure));
              }
            } catch (CatalogException e) {
              log.debug("Standby volumes wait for ZooKeeper: {}", e.getMessage());
            } finally {
              beingLookedAt.remove(volume);
            }
          });
    }
  }

  private void tidy() {
    snapshots.sweepAll();
    Instant seen = host.clock().instant().minus(ENDED_JOBS_SEEN);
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
    tables
        .statuses()
        .cached()
        .forEach(
            (key, status) -> {
              BackupStatus.Verified results = status.verified();
              if (results.times().isEmpty()
                  && results.damaged().isEmpty()
                  && isGone(status.volume())) {
                tables.statuses().delete(key);
              }
            });
  }

  /** A volume in the trash isn't gone, and keeps its schedules. */
  private boolean isGone(String volume) {
    VolumeId id = VolumeId.parse(volume);
    if (host.mirror().volume(id).isPresent() || !host.mirror().unreadable().isEmpty()) {
      return false;
    }
    host.mirror().catchUp();
    return host.mirror().volume(id).isEmpty();
  }

  @Override
  public void close() {
    thread.close();
    looking.close();
  }
}
