package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.BackupExpiry;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Expires the backups of volumes that the cluster no longer has. This happens only on request:
 * after a disaster, a volume that nobody has restored yet looks just like a deleted one. Safe for
 * all threads; blocks.
 */
public final class DeletedVolumeBackups {

  /**
   * The backups that a request concerns, oldest first.
   *
   * @param remaining how many more have expired, but must wait until a collection has run
   */
  public record Expired(List<BackupRoot> backups, int remaining) {}

  /** The rest of the ledger stays free for the schedules' own deletions. */
  static final int MAX_AT_ONCE = TargetLedger.MAX_DELETED * 3 / 4;

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;

  DeletedVolumeBackups(BackupContext host, BackupTables tables, BackupTargets targets) {
    this.host = host;
    this.tables = tables;
    this.targets = targets;
  }

  /** The backups that {@link #expire} would delete. */
  public Expired preview(String target, Duration olderThan, boolean includesManual) {
    return new Expired(find(targets.writable(target), olderThan, includesManual), 0);
  }

  /** Deletes the backups, and begins a collection unless one is running. */
  public Expired expire(BackupJob.Order collection, Duration olderThan, boolean includesManual) {
    BackupTarget target = targets.writable(collection.target());
    List<BackupRoot> all = find(target, olderThan, includesManual);
    TargetLedger.Store ledger = tables.ledger(target);
    int free = Math.max(0, MAX_AT_ONCE - ledger.read().deleted().size());
    List<BackupRoot> some = all.subList(0, Math.min(free, all.size()));
    List<BackupName> names = some.stream().map(BackupRoot::name).toList();
    TargetLedger after = ledger.update(before -> before.delete(names));
    BackupIndex.byVolume(names)
        .forEach((volume, its) -> forgetVerifications(target, volume, its, after));
    if (!all.isEmpty()
        && tables.unfinished(BackupJob.Kind.COLLECT, target.name()).findAny().isEmpty()) {
      tables.queue(collection, List.of());
    }
    return new Expired(some, all.size() - some.size());
  }

  private List<BackupRoot> find(BackupTarget target, Duration olderThan, boolean includesManual) {
    host.clock()
        .doubt()
        .ifPresent(
            doubt -> {
              throw BackupException.conflict(
                  "no backups expire while this server's clock is in doubt: " + doubt);
            });
    Repository repository = targets.open(target);
    repository.requireWriter(targets.cluster());
    BackupIndex index = new BackupIndex(repository, tables.ledger(target).read());
    if (index.contents().warning().isPresent()) {
      throw BackupException.conflict(
          "no backups expire while " + index.contents().warning().orElseThrow());
    }
    // After the listing, so that each volume with a listed backup was created before.
    Set<String> needed = neededVolumes(target);
    List<BackupIndex.Entry> entries =
        index.read(index.names().stream().filter(name -> !needed.contains(name.volume())).toList());
    // A root that can't be read may be the volume's newest.
    Set<String> undated =
        entries.stream()
            .filter(entry -> entry.root() == null)
            .map(entry -> entry.name().volume())
            .collect(Collectors.toSet());
    Instant now = host.clock().earliest();
    Set<BackupName> locked =
        entries.stream()
            .filter(entry -> entry.lockedUntil().isAfter(now))
            .map(BackupIndex.Entry::name)
            .collect(Collectors.toSet());
    return new BackupExpiry(now.minus(olderThan), includesManual)
        .expired(
            entries.stream()
                .filter(entry -> !undated.contains(entry.name().volume()))
                .flatMap(entry -> Stream.ofNullable(entry.root()))
                .toList(),
            Set.copyOf(index.names()),
            locked::contains);
  }

  /**
   * The cluster's volumes with those in the trash, the sources of standbys and running restores,
   * and the origins of restored volumes that have no backup of their own.
   */
  private Set<String> neededVolumes(BackupTarget target) {
    host.catalogCache().catchUp();
    if (!host.catalogCache().unreadable().isEmpty()) {
      throw BackupException.conflict(
          "no backups expire while the catalog has records that can't be read; see 'sandrift cluster status'");
    }
    Set<String> needed = new HashSet<>();
    for (Volume volume : host.catalogCache().volumes()) {
      BackupStatus status = tables.cachedStatus(target.name(), volume.id().toString());
      needed.add(volume.id().toString());
      if (status.newest() == null) {
        needed.add(status.notes().origin());
      }
    }
    tables.standbys().cached().values().forEach(standby -> needed.add(standby.source()));
    tables
        .unfinished()
        .flatMap(job -> job.parts().stream())
        .flatMap(part -> Stream.ofNullable(part.backup()))
        .forEach(backup -> needed.add(backup.volume()));
    return needed;
  }

  private void forgetVerifications(
      BackupTarget target, String volume, List<BackupName> deleted, TargetLedger ledger) {
    BackupStatus.Verified results = tables.cachedStatus(target.name(), volume).verified();
    if (results.hasDamage()) {
      tables.markRunningBackupsUnverified(target.name(), ledger);
    }
    if (results.hasDamage() || !results.times().isEmpty()) {
      tables.changeStatus(
          target.name(),
          volume,
          status ->
              status.with(
                  status
                      .verified()
                      .retaining(id -> !deleted.contains(new BackupName(volume, id)))));
    }
  }
}
