package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A schedule that takes snapshots of a volume.
 *
 * @param every minutes, hours, days or weeks, from 1m to 366d
 * @param keep how many of its snapshots stay; at most 500 for all of a volume's schedules
 * @param next when it runs again, unless it is paused
 * @param start null for midnight UTC
 * @param paused whether the volume is a mirror's standby, so that the schedule waits for a
 *     promotion
 * @param lastError why its last run failed, or that it is overdue; absent while all is well
 */
public record SnapshotScheduleView(
    String volume,
    @Schema(pattern = "^[0-9]+[mhdw]$") String every,
    long everySeconds,
    @Schema(minimum = 1, maximum = 500) int keep,
    Instant next,
    @JsonUnwrapped @Nullable StartTime start,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean paused,
    @Nullable String lastError) {}
