package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/**
 * The snapshot schedules of one volume, or of all.
 *
 * @param warnings the limits of snapshots that the schedules will reach
 */
@AnswerOf({
  "GET /v1/schedules",
  "GET /v1/volumes/{name}/schedules",
  "PUT /v1/volumes/{name}/schedules",
  "DELETE /v1/volumes/{name}/schedules",
  "DELETE /v1/volumes/{name}/schedules/{every}"
})
public record SnapshotScheduleList(
    List<SnapshotScheduleView> schedules,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}
