package io.sandrift.server.backup;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.LineageDamage;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the volumes whose backups are missing, overdue, failed or damaged, for status pages,
 * metrics and alerts. It reads only the cached ZooKeeper tables. Safe for all threads; never
 * blocks.
 */
public final class BackupHealth {

  /**
   * A problem with one volume's backups, or with one target.
   *
   * @param subject the volume's name, or "target NAME"
   */
  public record Trouble(String subject, String reason) {}

  private final BackupContext host;
  private final BackupTables tables;

  BackupHealth(BackupContext host, BackupTables tables) {
    this.host = host;
    this.tables = tables;
  }

  /** The volumes that could have backups: all but deleted, incomplete and standby ones. */
  private Stream<Volume> volumes() {
    return host.catalogCache().volumes().stream()
        .filter(
            volume ->
                !volume.isDeleted()
                    && !volume.isBeingCopied()
                    && host.imports().cached(volume.id()).isEmpty());
  }

  /** One for each volume and target with a schedule, a backup or a failure. */
  public List<BackupCoverage> coverages() {
    return tables.targets().cached().isEmpty()
        ? List.of()
        : volumes().flatMap(this::coverages).toList();
  }

  /**
   * One for each standby volume of a mirror and each target with a schedule for it. These schedules
   * start at the promotion.
   */
  public List<BackupCoverage> paused() {
    return host.catalogCache().volumes().stream()
        .filter(volume -> !volume.isDeleted() && host.imports().isMirrorStandby(volume.id()))
        .flatMap(this::coverages)
        .filter(coverage -> !coverage.schedules().isEmpty())
        .toList();
  }

  private Stream<BackupCoverage> coverages(Volume volume) {
    return tables.targets().cached().keySet().stream()
        .map(
            target ->
                new BackupCoverage(
                    volume,
                    tables.cachedStatus(target, volume.id().toString()),
                    tables.schedules().cached().values().stream()
                        .filter(
                            schedule -> schedule.target().equals(target) && schedule.covers(volume))
                        .toList()))
        .filter(
            its ->
                !its.schedules().isEmpty()
                    || its.status().newest() != null
                    || its.failure(host.clock().instant()).isPresent());
  }

  public List<Volume> withoutBackup() {
    return volumes()
        .filter(volume -> coverages(volume).allMatch(its -> its.status().newest() == null))
        .toList();
  }

  public List<Trouble> overdue() {
    Instant now = host.clock().instant();
    return coverages().stream()
        .filter(coverage -> coverage.isOverdue(now))
        .map(
            coverage ->
                new Trouble(
                    coverage.volume().name().value(),
                    "none has reached target '" + coverage.status().target() + "' in time"))
        .toList();
  }

  /** The backups, standby volumes and collections whose last job has failed. */
  public List<Trouble> failed() {
    List<Trouble> found = new ArrayList<>();
    coverages()
        .forEach(
            coverage ->
                add(
                    found,
                    coverage.volume().name().value(),
                    coverage.failure(host.clock().instant()).orElse(null)));
    standbys()
        .forEach(standby -> add(found, nameOf(standby.volume().toString()), standby.failure()));
    tables.targets().cached().values().stream()
        .filter(target -> !target.collectionFailure().isEmpty())
        .forEach(
            target ->
                found.add(new Trouble("target " + target.name(), target.collectionFailure())));
    return found;
  }

  /** The volumes with damaged backups, and those whose scheduled verification couldn't finish. */
  public List<Trouble> unverified() {
    List<Trouble> found = new ArrayList<>();
    for (BackupStatus status : tables.statuses().cached().values()) {
      Set<String> damaged = status.verified().damaged().keySet();
      if (!damaged.isEmpty()) {
        found.add(
            new Trouble(
                nameOf(status.volume()),
                "damaged at target '" + status.target() + "': " + Words.listed(damaged)));
      }
    }
    coverages()
        .forEach(
            coverage ->
                add(
                    found,
                    coverage.volume().name().value(),
                    coverage.verificationFailure().orElse(null)));
    return found;
  }

  /** Whether the volume may have lost data since a backup, and nobody has accepted that. */
  public boolean hasLoss(BackupCoverage coverage) {
    return coverage.status().newest() != null
        && (coverage.status().hasLoss(host.countedLosses(coverage.volume()))
            || isDamaged(coverage.volume()));
  }

  private boolean isDamaged(Volume volume) {
    LineageDamage damage = host.snapshots().lineages().damage().cached(volume.lineage());
    return !damage.equals(LineageDamage.NONE)
        && damage.affects(host.catalogCache().lineage(volume.lineage()), volume.id());
  }

  public List<Trouble> afterLoss() {
    return coverages().stream()
        .filter(this::hasLoss)
        .map(
            coverage ->
                new Trouble(
                    coverage.volume().name().value(),
                    "the earlier backups stay, and standbys wait, until you replace the volume or run 'sandrift backup accept-loss'"))
        .toList();
  }

  public List<Trouble> behind() {
    return standbys()
        .filter(standby -> standby.behind() != null)
        .map(
            standby ->
                new Trouble(nameOf(standby.volume().toString()), String.valueOf(standby.behind())))
        .toList();
  }

  /** Without those in the trash. */
  private Stream<Standby> standbys() {
    return tables.standbys().cached().values().stream()
        .filter(
            standby ->
                host.catalogCache()
                    .volume(standby.volume())
                    .filter(its -> !its.isDeleted())
                    .isPresent());
  }

  private static void add(
      List<Trouble> found, String subject, BackupStatus.@Nullable Failure failure) {
    if (failure != null) {
      found.add(new Trouble(subject, failure.reason()));
    }
  }

  /** A volume's name, or its id if this cluster doesn't have it. */
  public String nameOf(String volume) {
    return host.catalogCache()
        .volume(VolumeId.parse(volume))
        .map(found -> found.name().value())
        .orElse(volume);
  }
}
