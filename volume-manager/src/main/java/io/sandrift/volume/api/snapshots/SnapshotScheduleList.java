package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * The snapshot schedules of one volume, or of all.
 *
 * @param warnings the limits of snapshots that the schedules will reach; absent if there are none
 */
public record SnapshotScheduleList(
    List<SnapshotScheduleView> schedules,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}
