package io.sandrift.volume.schedule;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.LineageLimits;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All snapshot schedules of one volume.
 *
 * @param name the volume's {@linkplain Volume#key key}
 * @param schedules the most frequent first
 */
public record VolumeSchedules(
    VolumeId volume, VolumeName name, VolumeId lineage, List<Schedule> schedules) {

  static final int MAX_SCHEDULES = 8;

  /**
   * Stays below the limit of snapshots, to allow for the snapshot that is taken before the oldest
   * is deleted, and for some manual snapshots.
   */
  static final int MAX_KEPT = LineageLimits.MAX_SNAPSHOTS - 12;

  public VolumeSchedules {
    schedules =
        schedules.stream().sorted(Comparator.comparing(each -> each.every().length())).toList();
    if (schedules.size() > MAX_SCHEDULES) {
      throw new IllegalArgumentException(
          "a volume has at most " + MAX_SCHEDULES + " schedules, not " + schedules.size());
    }
    if (schedules.stream().map(Schedule::every).distinct().count() < schedules.size()) {
      throw new IllegalArgumentException("two schedules have the same interval; give each once");
    }
    long kept = schedules.stream().mapToLong(Schedule::keep).sum();
    if (kept > MAX_KEPT) {
      throw new IllegalArgumentException(
          "the schedules of volume '"
              + name
              + "' would keep "
              + kept
              + " snapshots; keep at most "
              + MAX_KEPT
              + " in all");
    }
  }

  static VolumeSchedules empty(Volume volume) {
    return new VolumeSchedules(volume.id(), volume.key(), volume.lineage(), List.of());
  }

  public Optional<Schedule> find(Interval every) {
    return schedules.stream().filter(each -> each.every().equals(every)).findAny();
  }

  /**
   * Returns a timetable with only these schedules. An existing schedule keeps its next due time,
   * unless its time of day changes.
   *
   * @throws IllegalArgumentException if a volume can't have these schedules
   */
  public VolumeSchedules replaced(List<Schedule> wanted) {
    return with(
        wanted.stream()
            .map(
                each ->
                    find(each.every()).filter(each::hasTimesOf).orElse(each).keeping(each.keep())));
  }

  public VolumeSchedules without(Interval every) {
    return with(schedules.stream().filter(each -> !each.every().equals(every)));
  }

  /** Records a run's outcome, and keeps any change or removal that a user has made meanwhile. */
  VolumeSchedules after(Schedule run) {
    return with(
        schedules.stream().map(each -> each.hasTimesOf(run) ? run.keeping(each.keep()) : each));
  }

  private VolumeSchedules with(Stream<Schedule> changed) {
    return new VolumeSchedules(volume, name, lineage, changed.toList());
  }
}
