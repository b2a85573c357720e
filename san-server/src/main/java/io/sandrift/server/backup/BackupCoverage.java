package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.schedule.ConsistencyGroup;
import io.sandrift.volume.schedule.Interval;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines one volume's backup status at one target with its schedules, to decide whether a backup
 * or a verification is due or overdue. Does no I/O.
 *
 * @param schedules that cover the volume there; may be empty
 */
public record BackupCoverage(Volume volume, BackupStatus status, List<BackupSchedule> schedules) {

  private static final Duration USERS_FAILURE_SHOWN = Duration.ofDays(1);
  static final Duration RETRY_AFTER = Duration.ofMinutes(5);

  private static final Duration MIN_GRACE = Duration.ofMinutes(10);
  private static final Duration MAX_GRACE = Duration.ofHours(6);

  /** A backup that is queued later than this doesn't count as part of its schedule's run. */
  private static final Duration MAX_RUN = Duration.ofHours(1);

  /**
   * Divides the scheduled volumes into those that one job backs up: a {@link ConsistencyGroup}'s
   * volumes with the same target, or a single volume. The groups keep the order of their first
   * volumes. One that is too large for a job is split by name.
   */
  static List<List<BackupCoverage>> groups(List<BackupCoverage> all, List<String> prefixes) {
    List<List<BackupCoverage>> groups = new ArrayList<>();
    for (List<BackupCoverage> members : wholeGroups(all, prefixes)) {
      List<BackupCoverage> sorted =
          members.stream().sorted(Comparator.comparing(its -> its.volume.name())).toList();
      for (int from = 0; from < sorted.size(); from += Backups.MAX_VOLUMES_AT_ONCE) {
        groups.add(
            sorted.subList(from, Math.min(sorted.size(), from + Backups.MAX_VOLUMES_AT_ONCE)));
      }
    }
    return groups;
  }

  /**
   * The ids of the volumes that belong with a scheduled job's, beginning with those. For a group
   * that is too large for one job, these are one more than a job may have.
   */
  static List<String> belongingWith(
      BackupJob job, List<BackupCoverage> all, List<String> prefixes) {
    List<String> own = job.volumes();
    Stream<String> group =
        wholeGroups(all, prefixes).stream()
            .filter(members -> members.get(0).status.target().equals(job.order().target()))
            .map(members -> members.stream().map(its -> its.status.volume()).toList())
            .filter(ids -> ids.contains(own.get(0)))
            .flatMap(List::stream);
    List<String> ids =
        Stream.concat(own.stream(), group)
            .distinct()
            .limit(Backups.MAX_VOLUMES_AT_ONCE + 1)
            .toList();
    return ids.size() > Backups.MAX_VOLUMES_AT_ONCE ? ids : own;
  }

  private static Collection<List<BackupCoverage>> wholeGroups(
      List<BackupCoverage> all, List<String> prefixes) {
    return all.stream()
        .filter(its -> !its.schedules.isEmpty())
        .collect(
            Collectors.groupingBy(
                its -> its.groupKey(prefixes), LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  private List<String> groupKey(List<String> prefixes) {
    return List.of(
        status.target(),
        ConsistencyGroup.of(volume, prefixes)
            .map(ConsistencyGroup::toString)
            .orElse(status.volume()));
  }

  Stream<RetentionRule> rules() {
    return schedules.stream().flatMap(schedule -> schedule.rules().stream());
  }

  /** The shortest of its intervals; empty without a schedule. */
  public Optional<Interval> every() {
    return rules().map(RetentionRule::every).min(Comparator.comparing(Interval::length));
  }

  boolean isBackupDue(Instant now) {
    return mayRetry(status.failure(), now) && lacksBackup(now);
  }

  /** Whether a rule has no backup for its present period. */
  boolean lacksBackup(Instant now) {
    Instant last = status.lastScheduled();
    // A time in the future means that the clock was ahead.
    return rules()
        .anyMatch(
            rule ->
                last == null
                    || !now.isBefore(rule.dueAfter(last))
                    || last.isAfter(now.plus(MIN_GRACE)));
  }

  /**
   * When the backup that a schedule has queued became due. That is the same time for all volumes of
   * a schedule's run, however long they have waited for their jobs.
   */
  Instant dueSince(Instant queued) {
    Instant last = status.lastScheduled();
    Instant due =
        last == null || status.failure() != null
            ? queued
            : rules()
                .map(rule -> rule.dueAfter(last))
                .filter(queued::isAfter)
                .max(Comparator.naturalOrder())
                .orElse(queued);
    return Collections.max(List.of(due, queued.minus(MAX_RUN)));
  }

  boolean isVerificationDue(Instant now) {
    Instant last = status.verified().at();
    return status.newest() != null
        && mayRetry(status.verified().failure(), now)
        && schedules.stream()
            .flatMap(schedule -> schedule.verification().stream())
            .anyMatch(
                every ->
                    last == null
                        || Duration.between(last, now).abs().compareTo(every.length()) >= 0);
  }

  /** Whether a schedule verifies the backups. */
  boolean isVerified() {
    return schedules.stream().anyMatch(schedule -> schedule.verification().isPresent());
  }

  static boolean mayRetry(BackupStatus.@Nullable Failure failure, Instant now) {
    return failure == null || Duration.between(failure.at(), now).abs().compareTo(RETRY_AFTER) >= 0;
  }

  /**
   * Whether the newest backup is older than one interval, plus a grace period: another interval,
   * but 10 minutes to 6 hours.
   */
  public boolean isOverdue(Instant now) {
    Duration interval = every().map(Interval::length).orElse(null);
    if (interval == null) {
      return false;
    }
    Instant scheduled = Collections.min(schedules.stream().map(BackupSchedule::since).toList());
    Instant taken = status.newest() == null ? Instant.EPOCH : status.newest().taken();
    // A date in the future says nothing about how long ago that was.
    UnaryOperator<Instant> past = time -> time.isAfter(now.plus(MIN_GRACE)) ? Instant.EPOCH : time;
    Instant due =
        Collections.max(
            List.of(
                past.apply(scheduled),
                past.apply(volume.created()),
                past.apply(taken).plus(interval)));
    return now.isAfter(due.plus(grace(interval)));
  }

  static Duration grace(Duration interval) {
    return Collections.max(List.of(MIN_GRACE, Collections.min(List.of(interval, MAX_GRACE))));
  }

  /**
   * Why the last backup failed. If no schedule will retry it, only the failure of a backup that a
   * user started is reported, and only for a day.
   */
  public Optional<BackupStatus.Failure> failure(Instant now) {
    return Optional.ofNullable(status.failure())
        .filter(
            its ->
                !schedules.isEmpty()
                    || (!its.scheduled()
                        && Duration.between(its.at(), now).abs().compareTo(USERS_FAILURE_SHOWN)
                            < 0));
  }

  /** Why the last scheduled verification couldn't finish, while a schedule wants one. */
  public Optional<BackupStatus.Failure> verificationFailure() {
    return Optional.ofNullable(status.verified().failure()).filter(its -> isVerified());
  }

  /** The rules that keep a backup besides the schedules' present ones. */
  List<RetentionRule> madeUnder(BackupRoot backup) {
    return schedules.stream()
            .anyMatch(schedule -> schedule.prunes() && backup.taken().isBefore(schedule.since()))
        ? List.of()
        : RetentionRule.of(backup)
            .orElse(Objects.requireNonNullElse(status.notes().firstRules(), List.of()));
  }

  /** The lowest limit of a group's schedules; 0 for none. */
  static long bytesPerSecond(List<BackupCoverage> group) {
    return group.stream()
        .flatMap(its -> its.schedules().stream())
        .mapToLong(BackupSchedule::bytesPerSecond)
        .filter(rate -> rate > 0)
        .min()
        .orElse(0);
  }
}
