package io.sandrift.volume.schedule;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the snapshot schedules: takes the snapshots that are due, and deletes those that have
 * expired. The volumes of a {@link ConsistencyGroup} whose schedules have the same times get their
 * snapshots at the same instant. Safe for all threads.
 *
 * <p>The runner keeps no state. Any server may continue where another has died, and two may run at
 * once: both give a snapshot the same name, and the lineage accepts each name only once.
 */
public final class ScheduleRunner {

  /** The server's operations that the runner uses; they may block. */
  public interface Actions {
    /** Takes all of the snapshots at the same instant, or none. */
    void take(List<SnapshotName> names, String schedule, Labels labels);

    /** Throws if this volume would make {@link #take} fail. */
    void requireReady(SnapshotName name, String schedule);

    void delete(SnapshotName name);

    /**
     * Whether the volume's schedules take and delete nothing for now, as at a mirror's standby.
     * They stay due, and so run as soon as the pause ends. Must not block.
     */
    default boolean isPaused(VolumeId volume) {
      return false;
    }

    /** The group with which the volume can be captured now; empty for none. Must not block. */
    Optional<ConsistencyGroup> groupOf(VolumeId volume);
  }

  private static final Logger log = LoggerFactory.getLogger(ScheduleRunner.class);

  /** Marks snapshots that were taken without some volumes of their group. */
  private static final Labels INCOMPLETE = new Labels(Map.of("incomplete-group", "true"));

  private final Schedules schedules;
  private final VolumeCatalog catalog;
  private final Lineages lineages;
  private final Actions actions;
  private final CheckedClock clock;

  /**
   * The consistency groups and lineages that have a task. A group's snapshots are taken once, and a
   * lineage allows only one snapshot operation at a time.
   */
  private final Set<Object> busy = ConcurrentHashMap.newKeySet();

  public ScheduleRunner(
      Schedules schedules,
      VolumeCatalog catalog,
      Lineages lineages,
      Actions actions,
      CheckedClock clock) {
    this.schedules = schedules;
    this.catalog = catalog;
    this.lineages = lineages;
    this.actions = actions;
    this.clock = clock;
  }

  /**
   * Gives the workers a task for each set of due volumes that groups or lineages connect. Doesn't
   * block. Called by one thread at a time.
   */
  public void dispatch(Executor workers) {
    Instant now = clock.instant();
    Map<VolumeSchedules, List<Object>> due = new LinkedHashMap<>();
    Map<Object, List<VolumeSchedules>> byKey = new HashMap<>();
    schedules.known().stream()
        .filter(timetable -> timetable.schedules().stream().anyMatch(each -> each.isDue(now)))
        .filter(timetable -> !actions.isPaused(timetable.volume()))
        .forEach(timetable -> due.put(timetable, keysOf(timetable)));
    due.forEach(
        (timetable, keys) ->
            keys.forEach(
                key -> byKey.computeIfAbsent(key, none -> new ArrayList<>()).add(timetable)));
    for (List<Object> first : due.values()) {
      Set<VolumeSchedules> task = new LinkedHashSet<>();
      List<Object> keys = new ArrayList<>(first);
      for (int i = 0; i < keys.size(); i++) {
        for (VolumeSchedules each :
            Objects.requireNonNullElse(byKey.remove(keys.get(i)), List.<VolumeSchedules>of())) {
          if (task.add(each)) {
            keys.addAll(Objects.requireNonNull(due.get(each)));
          }
        }
      }
      if (!task.isEmpty() && Collections.disjoint(busy, keys)) {
        busy.addAll(keys);
        workers.execute(() -> runTask(Set.copyOf(keys), task));
      }
    }
  }

  /** The volume's lineage, and its group if it has one. */
  private List<Object> keysOf(VolumeSchedules timetable) {
    return Stream.<Object>concat(
            Stream.of(timetable.lineage()), actions.groupOf(timetable.volume()).stream())
        .toList();
  }

  private void runTask(Set<Object> keys, Set<VolumeSchedules> timetables) {
    try {
      timetables.forEach(this::runVolume);
    } catch (CatalogException e) {
      log.debug("Schedules wait for ZooKeeper: {}", e.getMessage());
    } finally {
      keys.forEach(busy::remove);
    }
  }

  private void runVolume(VolumeSchedules known) {
    Volume volume = catalog.findByKey(known.name()).orElse(null);
    if (volume == null || !volume.id().equals(known.volume())) {
      schedules.forget(known.volume());
      return;
    }
    if (volume.isDeleted()) {
      return;
    }
    for (Schedule schedule : schedules.of(volume).schedules()) {
      if (schedule.isDue(clock.instant()) && !actions.isPaused(volume.id())) {
        Schedule outcome = run(volume, schedule);
        schedules.change(volume, timetable -> timetable.after(outcome));
      }
    }
  }

  private Schedule run(Volume volume, Schedule schedule) {
    Instant begun = clock.instant();
    try {
      // Prune before taking, too: a lowered keep may be needed to stay within the limit of
      // snapshots.
      prune(volume, schedule.every());
      if (lineages.read(volume.lineage()).snapshotsOf(volume.id()).stream()
          .noneMatch(snapshot -> schedule.hasTakenEarlier(snapshot, begun))) {
        take(volume, schedule, begun);
      }
      prune(volume, schedule.every());
      if (!schedule.lastError().isEmpty()) {
        log.info("Schedule {} of volume '{}' works again", schedule.every(), volume.name());
      }
      return schedule.succeeded(begun);
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("A snapshot schedule", e);
      Schedule failed =
          schedule.failed(
              clock.instant(), Objects.requireNonNullElse(e.getMessage(), e.toString()));
      if (!failed.lastError().equals(schedule.lastError())) {
        log.warn(
            "Schedule {} of volume '{}' fails: {}", schedule.every(), volume.name(), e.toString());
      }
      return failed;
    }
  }

  private void take(Volume volume, Schedule schedule, Instant now) {
    String name = schedule.snapshotName(now);
    String every = schedule.every().toString();
    BooleanSupplier isTaken =
        () ->
            lineages
                .read(volume.lineage())
                .snapshot(volume.id(), name)
                .filter(schedule::hasTaken)
                .isPresent();
    List<Partner> partners =
        isTaken.getAsBoolean() ? List.of() : partners(volume, schedule, now).toList();
    List<SnapshotName> names =
        Stream.concat(
                Stream.of(volume), partners.stream().filter(Partner::waits).map(Partner::volume))
            .map(each -> new SnapshotName(each.name(), name))
            .toList();
    Labels ofAll = partners.stream().anyMatch(Partner::hasSnapshot) ? INCOMPLETE : Labels.NONE;
    try {
      // A partner that is left out reports that in its own run.
      RuntimeException own =
          GroupCapture.take(
                  names,
                  some -> actions.take(some, every, some.equals(names) ? ofAll : INCOMPLETE),
                  one -> actions.requireReady(one, every))
              .get(names.get(0));
      if (own != null) {
        throw own;
      }
    } catch (LineageException e) {
      if (!isTaken.getAsBoolean()) {
        throw e;
      }
    }
  }

  /**
   * Another volume of a group, whose schedule has the same times.
   *
   * @param hasSnapshot whether it got this period's snapshot at an earlier instant
   */
  private record Partner(Volume volume, boolean isDue, boolean hasSnapshot) {
    boolean waits() {
      return isDue && !hasSnapshot;
    }
  }

  private Stream<Partner> partners(Volume volume, Schedule schedule, Instant now) {
    Optional<ConsistencyGroup> group = actions.groupOf(volume.id());
    if (group.isEmpty()) {
      return Stream.empty();
    }
    return schedules.known().stream()
        .filter(its -> !its.volume().equals(volume.id()) && !actions.isPaused(its.volume()))
        .filter(its -> actions.groupOf(its.volume()).equals(group))
        .flatMap(its -> partner(its, schedule, now).stream());
  }

  private Optional<Partner> partner(VolumeSchedules timetable, Schedule schedule, Instant now) {
    List<Schedule> alike =
        timetable.schedules().stream().filter(its -> its.hasTimesOf(schedule)).toList();
    if (alike.isEmpty()) {
      return Optional.empty();
    }
    // Schedules that have failed together are retried a moment apart.
    boolean isDue = alike.stream().anyMatch(its -> its.isDue(now) || !its.lastError().isEmpty());
    Predicate<SnapshotPoint> isTaken =
        its -> its.name().equals(schedule.snapshotName(now)) || schedule.hasTakenEarlier(its, now);
    return catalog
        .findByKey(timetable.name())
        .filter(other -> other.id().equals(timetable.volume()) && !other.isDeleted())
        .map(
            other ->
                new Partner(
                    other,
                    isDue,
                    lineages.read(other.lineage()).snapshotsOf(other.id()).stream()
                        .anyMatch(isTaken)));
  }

  /** Prunes by the schedule's current settings, because a user may have asked to keep more. */
  private void prune(Volume volume, Interval every) {
    List<SnapshotPoint> snapshots = lineages.read(volume.lineage()).snapshotsOf(volume.id());
    boolean isClockInDoubt = clock.doubt().isPresent();
    List<SnapshotPoint> expired =
        schedules
            .of(volume)
            .find(every)
            .map(now -> now.expired(snapshots, isClockInDoubt))
            .orElse(List.of());
    for (SnapshotPoint snapshot : expired) {
      try {
        // A snapshot may have taken long, and another volume may have this one's name by now.
        catalog
            .findByKey(volume.key())
            .filter(now -> now.id().equals(volume.id()) && !now.isDeleted())
            .ifPresent(now -> actions.delete(new SnapshotName(now.name(), snapshot.name())));
      } catch (LineageException e) {
        if (e.reason() == LineageException.Reason.HELD) {
          log.info("Schedule {} deletes an old snapshot in a later run: {}", every, e.getMessage());
        } else if (e.reason() != LineageException.Reason.NOT_FOUND) {
          throw e;
        }
      }
    }
  }
}
