package io.sandrift.volume.schedule;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a volume's snapshot schedules ({@link VolumeSchedules}) as the JSON in their znode, and
 * decodes them.
 */
final class VolumeSchedulesJson {

  /** The newest format. Only a timetable with a time of day needs it; the others have 1. */
  private static final int FORMAT = 2;

  private record Stored(
      String volume, String name, String lineage, List<StoredSchedule> schedules) {}

  private record StoredSchedule(
      String every,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TimeOfDay start,
      int keep,
      String next,
      String lastError) {
    StoredSchedule(Schedule schedule) {
      this(
          schedule.every().toString(),
          schedule.start().isDefault() ? null : schedule.start(),
          schedule.keep(),
          schedule.next().toString(),
          schedule.lastError());
    }

    Schedule toSchedule() {
      return new Schedule(
          Interval.parse(every),
          start == null ? TimeOfDay.MIDNIGHT_UTC : start,
          keep,
          Instant.parse(next),
          lastError);
    }
  }

  private VolumeSchedulesJson() {}

  static byte[] encode(VolumeSchedules timetable) {
    return Json.stored(
        timetable.schedules().stream().allMatch(each -> each.start().isDefault()) ? 1 : FORMAT,
        new Stored(
            timetable.volume().toString(),
            timetable.name().value(),
            timetable.lineage().toString(),
            timetable.schedules().stream().map(StoredSchedule::new).toList()));
  }

  /**
   * @throws CatalogException if the znode is not a valid timetable, or has a newer format
   */
  static VolumeSchedules decode(ChildData znode) {
    try {
      Stored stored = Json.readStored(znode.getData(), FORMAT, Stored.class);
      return new VolumeSchedules(
          VolumeId.parse(stored.volume()),
          new VolumeName(stored.name()),
          VolumeId.parse(stored.lineage()),
          stored.schedules().stream().map(StoredSchedule::toSchedule).toList());
    } catch (IOException | RuntimeException e) {
      throw new DamagedCatalogException(znode.getPath() + " in ZooKeeper can't be read: " + e, e);
    }
  }
}
