package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Expected;
import java.util.List;

/**
 * Replaces a volume's snapshot schedules. The fields that only answers have are ignored, so that an
 * answer can be edited and sent back.
 */
@JsonIgnoreProperties("warnings")
public record SchedulesRequest(
    @Expected("field 'schedules' is missing or no list") List<Schedule> schedules)
    implements ApiRequest {

  private static final String SCHEDULE =
      "a schedule is an object such as {\"every\":\"1h\",\"keep\":24}";

  /** How often snapshots are taken, and how many of them stay. */
  @Expected(SCHEDULE)
  @JsonIgnoreProperties({"volume", "everySeconds", "next", "paused", "lastError"})
  public record Schedule(
      String every, @Expected(SCHEDULE) int keep, @JsonUnwrapped TimeOfDayRequest start)
      implements ApiRequest {}
}
