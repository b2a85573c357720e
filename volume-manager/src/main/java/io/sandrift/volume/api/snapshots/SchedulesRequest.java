package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Expected;
import io.sandrift.volume.api.Schema;
import java.util.List;

/**
 * Replaces a volume's snapshot schedules. The fields that only answers have are ignored, so that an
 * answer can be edited and sent back.
 */
@JsonIgnoreProperties("warnings")
public record SchedulesRequest(
    @Schema(maxItems = 8) @Expected("field 'schedules' is missing or no list")
        List<Schedule> schedules)
    implements ApiRequest {

  private static final String SCHEDULE =
      "a schedule is an object such as {\"every\":\"1h\",\"keep\":24}";

  /**
   * How often snapshots are taken, and how many of them stay.
   *
   * @param every from 1m to 366d, such as 15m, 1h, daily or 2 weeks
   * @param keep how many of its snapshots stay; at most 500 for all of a volume's schedules
   */
  @Expected(SCHEDULE)
  @JsonIgnoreProperties({"volume", "everySeconds", "next", "paused", "lastError"})
  public record Schedule(
      String every,
      @Schema(minimum = 1, maximum = 500) @Expected(SCHEDULE) int keep,
      @JsonUnwrapped TimeOfDayRequest start)
      implements ApiRequest {}
}
