package io.sandrift.server.backup;

import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.schedule.Interval;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How well one volume is backed up to one target, and what is due. Pure.
 *
 * @param schedules that cover the volume there; may be empty
 */
public record Coverage(Volume volume, BackupStatus status, List<BackupSchedule> schedules) {

  static final Duration RETRY_AFTER = Duration.ofMinutes(5);

  private static final Duration LEAST_GRACE = Duration.ofMinutes(10);
  private static final Duration MOST_GRACE = Duration.ofHours(6);

  private Stream<RetentionRule> rules() {
    return schedules.stream().flatMap(schedule -> schedule.rules().stream());
  }

  /** The shortest of its intervals; empty without a schedule. */
  public Optional<Interval> every() {
    return rules().map(RetentionRule::every).min(Comparator.comparing(Interval::length));
  }

  boolean isBackupDue(Instant now) {
    Instant last = status.lastScheduled();
    return mayRetry(status.failure(), now)
        && rules()
            .anyMatch(
                // A time in the future means that the clock was ahead.
                rule ->
                    last == null
                        || !now.isBefore(rule.dueAfter(last))
                        || last.isAfter(now.plus(LEAST_GRACE)));
  }

  boolean isVerificationDue(Instant now) {
    Instant last = status.verified().at();
    return status.newest() != null
        && mayRetry(status.verified().failure(), now)
        && schedules.stream()
            .map(BackupSchedule::verifyEvery)
            .anyMatch(
                every ->
                    every != null && (last == null || !now.isBefore(last.plus(every.length()))));
  }

  static boolean mayRetry(BackupStatus.@Nullable Failure failure, Instant now) {
    return failure == null || Duration.between(failure.at(), now).abs().compareTo(RETRY_AFTER) >= 0;
  }

  /** Whether the newest backup is older than one interval, and a grace of up to another. */
  public boolean isOverdue(Instant now) {
    Duration interval = every().map(Interval::length).orElse(null);
    if (interval == null) {
      return false;
    }
    Duration grace =
        Collections.max(List.of(LEAST_GRACE, Collections.min(List.of(interval, MOST_GRACE))));
    Instant scheduled = Collections.min(schedules.stream().map(BackupSchedule::since).toList());
    Instant wanted = Collections.max(List.of(scheduled, volume.created()));
    Instant due = status.newest() == null ? wanted : status.newest().taken().plus(interval);
    return now.isAfter(Collections.max(List.of(due, wanted)).plus(grace));
  }

  /** The lowest of its schedules' limits; 0 for none. */
  long bytesPerSecond() {
    return schedules.stream()
        .mapToLong(BackupSchedule::bytesPerSecond)
        .filter(rate -> rate > 0)
        .min()
        .orElse(0);
  }
}
