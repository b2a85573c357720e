package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.snapshots.StartTime;
import io.sandrift.volume.schedule.TimeOfDay;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say when a schedule's periods begin. */
public final class TimeOfDayOptions {

  @Option(
      names = "--at",
      paramLabel = "HH:MM",
      description = "Time of day at which the intervals begin, such as 02:30 (default: 00:00).")
  private @Nullable String at;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "Time zone, such as Europe/Berlin, with its summer time (default: UTC).")
  private @Nullable String zone;

  /** Sets the fields whose options were given. */
  public ObjectNode addTo(ObjectNode schedule) {
    if (at != null) {
      schedule.put("at", at);
    }
    return zone == null ? schedule : schedule.put("zone", zone);
  }

  /** As in "02:30 Europe/Berlin". */
  public static String shown(@Nullable StartTime start) {
    return start == null ? TimeOfDay.MIDNIGHT_UTC.toString() : start.at() + " " + start.zone();
  }
}
