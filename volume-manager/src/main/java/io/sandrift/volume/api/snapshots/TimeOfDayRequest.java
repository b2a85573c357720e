package io.sandrift.volume.api.snapshots;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.schedule.TimeOfDay;
import org.jspecify.annotations.Nullable;

/**
 * When the periods of a schedule of snapshots or backups begin.
 *
 * @param at when the periods begin; 00:00 unless given
 * @param zone such as Europe/Berlin; UTC unless given
 */
public record TimeOfDayRequest(@Nullable String at, @Nullable String zone) implements ApiRequest {

  /**
   * @throws IllegalArgumentException if a field is invalid
   */
  public TimeOfDay parsed() {
    return TimeOfDay.of(at == null ? "" : at, zone == null ? "" : zone);
  }
}
