package io.sandrift.volume.schedule;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.LineageLimits;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Foretells when snapshot schedules will fail at one of the {@link LineageLimits}. A schedule may
 * run for months before that, since it only grows until it has as many snapshots as it keeps.
 * Doesn't block.
 *
 * @param isPaused whether a volume's schedules take nothing for now
 */
public record LimitForecast(
    Function<VolumeId, Optional<Volume>> volumes,
    Function<VolumeId, Lineage> lineages,
    Predicate<VolumeId> isPaused) {
  /** So far ahead an alert looks. */
  public static final Duration ALERT_HORIZON = Duration.ofDays(28);

  /** So far ahead a list of schedules looks. */
  public static final Duration LIST_HORIZON = Duration.ofDays(3660);

  /** A volume gains a recovery point a day, so the rest lasts 20 related volumes for four weeks. */
  private static final int SAFE_ENTRIES = LineageLimits.MAX_ENTRIES_WITH_RESERVE / 10 * 9;

  /**
   * A limit that will be reached.
   *
   * @param volumes those whose snapshots will be refused
   * @param template says when, and what to do; it has {@code %s} for the volumes
   */
  public record Warning(List<VolumeName> volumes, Duration timeLeft, String template) {
    public String text() {
      return String.format(template, Words.listed(volumes));
    }

    /** For a user who may not see the related volumes. */
    public Warning namingOnly(VolumeName volume) {
      return new Warning(List.of(volume), timeLeft, template);
    }
  }

  /** One schedule, and how many snapshots it has. */
  private record Growth(Volume volume, Schedule schedule, long present) {
    long after(Duration time) {
      return Math.min(
          Math.max(0, schedule.keep() - present), time.dividedBy(schedule.every().length()));
    }
  }

  /** The most urgent first. */
  public List<Warning> of(Collection<VolumeSchedules> timetables, Duration horizon) {
    List<Warning> warnings = new ArrayList<>();
    timetables.stream()
        .collect(Collectors.groupingBy(VolumeSchedules::lineage))
        .forEach((id, related) -> warnings.addAll(ofLineage(lineages.apply(id), related, horizon)));
    warnings.sort(Comparator.comparing(Warning::timeLeft).thenComparing(Warning::text));
    return warnings;
  }

  private List<Warning> ofLineage(
      Lineage lineage, List<VolumeSchedules> timetables, Duration horizon) {
    List<Warning> warnings = new ArrayList<>();
    List<Growth> all = new ArrayList<>();
    for (VolumeSchedules timetable : timetables) {
      List<Growth> own = growth(lineage, timetable);
      all.addAll(own);
      long free =
          LineageLimits.MAX_SNAPSHOTS - LineageLimits.usersSnapshots(lineage, timetable.volume());
      warning(
              own,
              free,
              horizon,
              "the limit of %d snapshots".formatted(LineageLimits.MAX_SNAPSHOTS))
          .ifPresent(warnings::add);
    }
    warning(
            all,
            LineageLimits.MAX_ENTRIES - LineageLimits.usersEntries(lineage),
            horizon,
            "the limit of %d snapshots, clones and rollbacks of related volumes"
                .formatted(LineageLimits.MAX_ENTRIES))
        .ifPresent(warnings::add);
    return warnings;
  }

  private List<Growth> growth(Lineage lineage, VolumeSchedules timetable) {
    Volume volume = volumes.apply(timetable.volume()).filter(its -> !its.isDeleted()).orElse(null);
    if (volume == null || isPaused.test(volume.id())) {
      return List.of();
    }
    Map<String, Long> counts =
        lineage.snapshotsOf(volume.id()).stream()
            .collect(Collectors.groupingBy(SnapshotPoint::schedule, Collectors.counting()));
    return timetable.schedules().stream()
        .map(each -> new Growth(volume, each, counts.getOrDefault(each.every().toString(), 0L)))
        .toList();
  }

  /** A schedule takes a snapshot before it deletes one, so it fails once nothing is free. */
  private static Optional<Warning> warning(
      List<Growth> schedules, long free, Duration horizon, String limit) {
    LongPredicate isFullAfter =
        days ->
            schedules.stream().mapToLong(each -> each.after(Duration.ofDays(days))).sum() >= free;
    if (schedules.isEmpty() || !isFullAfter.test(horizon.toDays())) {
      return Optional.empty();
    }
    long days =
        LongStream.rangeClosed(0, horizon.toDays()).filter(isFullAfter).findFirst().orElseThrow();
    long excess = schedules.stream().mapToLong(each -> each.after(LIST_HORIZON)).sum() - free + 1;
    List<VolumeName> names =
        schedules.stream().map(each -> each.volume().name()).distinct().sorted().toList();
    String text =
        "the schedules of %%s %s; delete %s, or let the schedules keep that many fewer"
            .formatted(
                days == 0
                    ? "have reached " + limit
                    : "will reach " + limit + " within " + Words.counted(days, "day"),
                Words.counted(excess, "other snapshot"));
    return Optional.of(new Warning(names, Duration.ofDays(days), text));
  }

  /** Related volumes whose recovery points have nearly used up the reserve, at a standby. */
  public List<Warning> ofRecoveryPoints(Collection<Lineage> all) {
    return all.stream()
        .filter(lineage -> LineageLimits.allEntries(lineage) > SAFE_ENTRIES)
        .map(this::ofRecoveryPoints)
        .filter(warning -> !warning.volumes().isEmpty())
        .toList();
  }

  private Warning ofRecoveryPoints(Lineage lineage) {
    List<VolumeName> names =
        lineage.points().stream()
            .filter(point -> point.schedule().equals(SnapshotPoint.MIRROR))
            .map(SnapshotPoint::volume)
            .distinct()
            .flatMap(id -> volumes.apply(id).stream())
            .map(Volume::name)
            .sorted()
            .toList();
    return new Warning(
        names,
        Duration.ZERO,
        "the related volumes %%s have %d snapshots, clones and recovery points, and their mirror stops at %d; delete some, or shorten its --keep"
            .formatted(LineageLimits.allEntries(lineage), LineageLimits.MAX_ENTRIES_WITH_RESERVE));
  }
}
