package io.sandrift.volume.schedule;

import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One snapshot schedule of a volume: its interval, its retention, and the result of its last run.
 * It calls for one snapshot in each period, as early as possible. A missed period is never made up
 * for.
 *
 * @param keep how many of its snapshots are kept
 * @param next when it runs again
 * @param lastError why its last run failed; empty if it didn't
 */
public record Schedule(Interval every, TimeOfDay start, int keep, Instant next, String lastError) {

  static final Duration RETRY_AFTER = Duration.ofSeconds(20);

  /** Delay after which the schedule is assumed not to be running. */
  static final Duration LATE = Duration.ofMinutes(5);

  private static final int MAX_ERROR_LENGTH = 500;

  private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("uuuuMMdd", Locale.ROOT);
  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmm", Locale.ROOT);

  public Schedule {
    if (keep < 1) {
      throw new IllegalArgumentException("a schedule keeps 1 snapshot or more, not " + keep);
    }
    next = next.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Creates a schedule that is due at once. */
  public static Schedule starting(Interval every, TimeOfDay start, int keep, Instant now) {
    return new Schedule(every, start, keep, now, "");
  }

  /** Describes the schedule's problem, if it has one. */
  public Optional<String> problem(Instant now) {
    if (!lastError.isEmpty()) {
      return Optional.of(lastError);
    }
    return now.isAfter(next.plus(LATE))
        ? Optional.of("it is overdue; look at the log of the first running server by name")
        : Optional.empty();
  }

  boolean isDue(Instant now) {
    boolean wasClockAhead = next.isAfter(start.periodOf(every, now).end().plus(LATE));
    return !now.isBefore(next) || wasClockAhead;
  }

  /**
   * Returns the snapshot's name. It is the same throughout a period, so that two servers can't take
   * two snapshots at once. In a period of several days it has the present day, since people choose
   * snapshots by their names.
   */
  String snapshotName(Instant now) {
    var period = start.periodOf(every, now);
    // The end of summer time makes one day longer than 24 hours.
    boolean isLong = Duration.between(period.begin(), period.end()).toHours() > 26;
    long days = isLong ? Duration.between(period.begin(), now).toDays() : 0;
    return nameAt(period.begin().plus(Duration.ofDays(days)));
  }

  /** Whether the snapshot is this period's, from an earlier day. */
  boolean hasTakenEarlier(SnapshotPoint snapshot, Instant now) {
    return hasTaken(snapshot)
        && snapshot.name().compareTo(nameAt(start.periodOf(every, now).begin())) >= 0
        && snapshot.name().compareTo(snapshotName(now)) < 0;
  }

  private String nameAt(Instant time) {
    DateTimeFormatter form = every.isWholeDays() && start.isDefault() ? DAY : MINUTE;
    return "auto-" + every + "-" + form.format(time.atOffset(ZoneOffset.UTC));
  }

  boolean hasTimesOf(Schedule other) {
    return every.equals(other.every) && start.equals(other.start);
  }

  boolean hasTaken(SnapshotPoint snapshot) {
    return snapshot.schedule().equals(every.toString());
  }

  /**
   * Returns this schedule's snapshots, except the newest {@code keep} and any that are published.
   *
   * @param snapshots all snapshots of the volume, the oldest first
   * @param isClockInDoubt keeps twice as many, since a wrong clock begins periods that push the
   *     real ones out. Keeping all would reach the limit of snapshots
   */
  List<SnapshotPoint> expired(List<SnapshotPoint> snapshots, boolean isClockInDoubt) {
    List<SnapshotPoint> own = snapshots.stream().filter(this::hasTaken).toList();
    return own.stream()
        .limit(Math.max(0, own.size() - (isClockInDoubt ? 2L * keep : keep)))
        .filter(snapshot -> !snapshot.isPublished())
        .toList();
  }

  Schedule keeping(int count) {
    return new Schedule(every, start, count, next, lastError);
  }

  Schedule succeeded(Instant begun) {
    return new Schedule(every, start, keep, start.periodOf(every, begun).end(), "");
  }

  Schedule failed(Instant now, String error) {
    return new Schedule(
        every,
        start,
        keep,
        now.plus(RETRY_AFTER),
        error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)));
  }
}
