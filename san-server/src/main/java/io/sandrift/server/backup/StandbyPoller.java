package io.sandrift.server.backup;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.WrongKeyException;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.schedule.Interval;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps standby volumes (disaster recovery copies of other volumes) up to date: it polls their
 * backup targets for new backups, and queues the jobs that apply them. Each target is polled on its
 * own thread. Safe for all threads.
 */
final class StandbyPoller implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StandbyPoller.class);

  /** S3 charges for each poll. */
  private static final Duration BUCKET_PAUSE = Duration.ofMinutes(1);

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;
  private final Restores restores;
  private final Worker threads;
  private final Set<String> beingPolled = ConcurrentHashMap.newKeySet();
  private final Map<String, Long> polledAtNanos = new ConcurrentHashMap<>();

  StandbyPoller(BackupContext host, BackupTables tables, BackupTargets targets, Restores restores) {
    this.threads = new Worker("backup-standbys", 8);
    this.host = host;
    this.tables = tables;
    this.targets = targets;
    this.restores = restores;
  }

  /** Doesn't block. */
  void poll() {
    tables.standbys().cached().values().stream()
        .filter(
            standby ->
                standby.wasUnreadable()
                    || BackupCoverage.mayRetry(standby.failure(), host.clock().instant()))
        .collect(Collectors.groupingBy(Standby::target))
        .forEach(
            (target, standbys) -> {
              if (beingPolled.add(target)) {
                threads.execute(() -> poll(target, standbys));
              }
            });
  }

  private void poll(String name, List<Standby> standbys) {
    try {
      update(name, standbys);
    } catch (CatalogException e) {
      log.debug("Standby volumes wait for ZooKeeper: {}", e.getMessage());
    } finally {
      beingPolled.remove(name);
    }
  }

  private void update(String name, List<Standby> standbys) {
    try {
      BackupTarget target = targets.get(name);
      if (target.location().needsCredentials() && !isBucketDue(name)) {
        return;
      }
      BackupIndex index = new BackupIndex(targets.open(target), tables.ledger(target).read());
      standbys.forEach(standby -> restores.update(standby.volume().toString(), index));
    } catch (TargetException | BackupException | WrongKeyException e) {
      BackupStatus.Failure failure =
          new BackupStatus.Failure(
              host.clock().instant(), Standby.UNREADABLE + e.getMessage(), true);
      standbys.stream()
          .filter(standby -> !standby.wasUnreadable())
          .forEach(
              standby ->
                  tables.changeStandby(standby.volume().toString(), its -> its.failed(failure)));
    }
  }

  private boolean isBucketDue(String target) {
    long now = System.nanoTime();
    return now
        == polledAtNanos.merge(
            target, now, (last, any) -> now - last < BUCKET_PAUSE.toNanos() ? last : now);
  }

  /**
   * Why a standby can't have its source's latest data; null if nothing says so.
   *
   * @param newest the source's newest backup; null if it has none
   * @param namesakes the newest backup of each other volume of its name
   */
  static @Nullable String behind(
      @Nullable BackupRoot newest, List<BackupRoot> namesakes, Instant now) {
    if (newest == null) {
      return "the target has no backup of its source any more";
    }
    for (BackupRoot other : namesakes) {
      if (other.follows(newest) && !newest.follows(other)) {
        return "another volume named '%s' has a newer backup, %s; to follow that volume, make a new standby of %s"
            .formatted(other.volumeName(), other.name().id(), other.name().volume());
      }
    }
    if (newest.followsLoss()) {
      return "it takes no newer backup than %s, because its source may have lost data since; the source's cluster can run 'sandrift backup accept-loss'"
          .formatted(newest.beforeLoss());
    }
    return RetentionRule.of(newest).orElse(List.of()).stream()
        .map(RetentionRule::every)
        .min(Comparator.comparing(Interval::length))
        .filter(
            every ->
                now.isAfter(
                    newest.taken().plus(every.length()).plus(BackupCoverage.grace(every.length()))))
        .map(
            every ->
                "its source was backed up every %s, but not since %s"
                    .formatted(every, newest.name().id()))
        .orElse(null);
  }

  @Override
  public void close() {
    threads.close();
  }
}
