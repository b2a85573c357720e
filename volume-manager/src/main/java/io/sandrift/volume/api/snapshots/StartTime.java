package io.sandrift.volume.api.snapshots;

import io.sandrift.volume.schedule.TimeOfDay;
import org.jspecify.annotations.Nullable;

/**
 * The time of day at which the periods of a snapshot or backup schedule begin.
 *
 * @param at when the periods begin; 00:00 unless given
 * @param zone a time zone, such as {@code Europe/Berlin}
 */
public record StartTime(String at, String zone) {

  /** Returns null for midnight UTC, so that older servers accept a schedule that is sent back. */
  public static @Nullable StartTime unlessDefault(TimeOfDay time) {
    return time.isDefault() ? null : new StartTime(time.at().toString(), time.zone().getId());
  }
}
