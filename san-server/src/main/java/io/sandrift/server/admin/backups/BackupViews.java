package io.sandrift.server.admin.backups;

import io.sandrift.server.backup.BackupCoverage;
import io.sandrift.server.backup.BackupHealth;
import io.sandrift.server.backup.BackupIndex;
import io.sandrift.server.backup.BackupJob;
import io.sandrift.server.backup.BackupSchedule;
import io.sandrift.server.backup.BackupStatus;
import io.sandrift.server.backup.BackupTarget;
import io.sandrift.server.backup.Backups;
import io.sandrift.server.backup.DeletedVolumeBackups;
import io.sandrift.server.backup.RestorePlan;
import io.sandrift.server.backup.Restores;
import io.sandrift.server.backup.Standby;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupScheduleView;
import io.sandrift.volume.api.backups.BackupStatusView;
import io.sandrift.volume.api.backups.BackupTargetView;
import io.sandrift.volume.api.backups.BackupView;
import io.sandrift.volume.api.backups.ExpirationView;
import io.sandrift.volume.api.backups.StandbyView;
import io.sandrift.volume.api.snapshots.StartTime;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.PieceCounts;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.backup.transfer.PieceRanges;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the admin API's views of backup targets, schedules, backups and standby volumes (disaster
 * recovery copies that apply each new backup of another volume). They never contain a secret.
 */
final class BackupViews {

  private final Backups backups;

  BackupViews(Backups backups) {
    this.backups = backups;
  }

  BackupStatusView status(Instant now) {
    BackupHealth health = backups.health();
    return new BackupStatusView(
        backups.targets().all().stream().map(target -> target(target, null)).toList(),
        backups.schedules().stream().map(this::schedule).toList(),
        health.coverages().stream().map(coverage -> health(coverage, now)).toList(),
        health.paused().stream().map(BackupViews::coverage).toList(),
        health.withoutBackup().stream().map(volume -> volume.name().value()).toList(),
        backups.restores().standbys().stream()
            .map(standby -> standby(standby, standby.applied(), null))
            .toList(),
        jobs(backups.jobs().stream().filter(job -> !job.hasEnded()).toList()));
  }

  static List<BackupJobView> jobs(List<BackupJob> jobs) {
    return jobs.stream()
        .map(job -> new BackupJobView(BackupOperations.operation(job), null, null, null))
        .toList();
  }

  static BackupTargetView target(BackupTarget target, @Nullable List<String> warnings) {
    ImmutableStore.Terms locks = target.locks();
    return new BackupTargetView(
        target.name(),
        target.location().url(),
        target.location().endpoint(),
        target.encrypted(),
        target.writable(),
        locks != null && locks.seconds() > 0 ? locks.seconds() : null,
        locks == null ? null : timeIfKnown(locks.asOf()),
        target.collectionFailure().isEmpty() ? null : target.collectionFailure(),
        warnings);
  }

  BackupScheduleView schedule(BackupSchedule schedule) {
    String selector = schedule.selector();
    BackupScheduleView.Scope scope =
        switch (schedule.scope()) {
          case VOLUME ->
              new BackupScheduleView.Scope(backups.health().nameOf(selector), null, null);
          case CLASS -> new BackupScheduleView.Scope(null, selector, null);
          case LABEL -> new BackupScheduleView.Scope(null, null, selector);
        };
    return new BackupScheduleView(
        schedule.id(),
        schedule.target(),
        scope,
        schedule.rules().stream().map(BackupViews::rule).toList(),
        schedule.verification().map(Object::toString).orElse(null),
        schedule.bytesPerSecond(),
        null);
  }

  private static BackupScheduleView.Rule rule(RetentionRule rule) {
    return new BackupScheduleView.Rule(
        rule.every().toString(), rule.keep(), StartTime.unlessDefault(rule.start()));
  }

  private static BackupStatusView.Coverage coverage(BackupCoverage coverage) {
    BackupStatus status = coverage.status();
    var newest = status.newest();
    return new BackupStatusView.Coverage(
        coverage.volume().name().value(),
        status.target(),
        coverage.schedules().stream().map(BackupSchedule::id).toList(),
        coverage.every().map(Object::toString).orElse(null),
        newest == null ? null : newest.id(),
        newest == null ? null : time(newest.taken()),
        timeIfKnown(status.verified().at()));
  }

  private BackupStatusView.VolumeHealth health(BackupCoverage coverage, Instant now) {
    return new BackupStatusView.VolumeHealth(
        coverage(coverage),
        coverage.isOverdue(now),
        backups.health().hasLoss(coverage),
        coverage.status().verified().damaged().size(),
        coverage
            .failure(now)
            .or(coverage::verificationFailure)
            .map(failure -> failure.reason())
            .orElse(null));
  }

  StandbyView promoted(Restores.Promoted promoted) {
    return standby(promoted.last(), promoted.backup(), promoted.warnings());
  }

  private StandbyView standby(
      Standby standby, Standby.@Nullable Applied applied, @Nullable List<String> warnings) {
    return new StandbyView(
        backups.health().nameOf(standby.volume().toString()),
        standby.target(),
        applied == null ? null : applied.backup(),
        applied == null ? null : time(applied.taken()),
        standby.behind(),
        standby.failure() == null ? null : standby.failure().reason(),
        warnings);
  }

  BackupView backup(String target, BackupIndex.Entry entry) {
    BackupName name = entry.name();
    BackupRoot root = entry.root();
    if (root == null) {
      return new BackupView(name.id(), name.volume(), name.volume(), null, "its root", false, null);
    }
    PieceCounts amounts = root.amounts();
    String present = backups.health().nameOf(name.volume());
    boolean isRenamed = !present.equals(name.volume()) && !present.equals(root.volumeName());
    BackupStatus status = backups.status(target, name.volume());
    BackupView.Details details =
        new BackupView.Details(
            time(root.taken()),
            root.sizeBytes(),
            root.scheduled(),
            root.labels().values(),
            amounts == null ? null : bytes(root, amounts.held()),
            amounts == null ? null : bytes(root, amounts.added()),
            entry.lockedUntil().isAfter(Instant.EPOCH) ? time(entry.lockedUntil()) : null,
            root.followsLoss() ? root.beforeLoss() : null,
            isRenamed ? present : null,
            timeIfKnown(status.verified().times().get(name.id())));
    PieceRanges damaged = status.damageOf(name.id());
    String damage = damaged.hasAny() ? damaged.describe(root.sizeBytes()) : null;
    return new BackupView(
        name.id(), name.volume(), root.volumeName(), details, damage, false, null);
  }

  BackupView step(String target, RestorePlan.Step step) {
    BackupView.State state =
        switch (step.state()) {
          case MISSING -> BackupView.State.MISSING;
          case RESTORING -> BackupView.State.RESTORING;
          case SKIPPED -> BackupView.State.SKIPPED;
          case UNCLEAR -> BackupView.State.UNCLEAR;
        };
    return backup(target, step.backup())
        .with(new BackupView.Step(OpenEnum.of(state), step.detail()));
  }

  private static long bytes(BackupRoot root, long pieces) {
    return Math.min(root.sizeBytes(), pieces * Repository.PIECE_BYTES);
  }

  private static Instant time(Instant moment) {
    return moment.truncatedTo(ChronoUnit.SECONDS);
  }

  private static @Nullable Instant timeIfKnown(@Nullable Instant moment) {
    return moment == null ? null : time(moment);
  }

  /** One row for each volume, since its backups expire together. */
  static ExpirationView expired(DeletedVolumeBackups.Expired expired, boolean isDryRun) {
    Map<String, ExpirationView.ExpiredVolume> volumes = new LinkedHashMap<>();
    for (BackupRoot root : expired.backups()) {
      String id = root.name().volume();
      ExpirationView.ExpiredVolume earlier = volumes.get(id);
      int count = earlier == null ? 1 : earlier.backups() + 1;
      volumes.put(
          id, new ExpirationView.ExpiredVolume(id, root.volumeName(), count, root.name().id()));
    }
    return new ExpirationView(List.copyOf(volumes.values()), expired.remaining(), isDryRun);
  }
}
