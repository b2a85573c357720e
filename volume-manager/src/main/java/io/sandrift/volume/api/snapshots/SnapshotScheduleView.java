package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A schedule that takes snapshots of a volume.
 *
 * @param every the interval, such as {@code 1h}
 * @param keep how many of its snapshots stay
 * @param start null for midnight UTC
 * @param paused whether the volume is a mirror's standby, so that the schedule waits for a
 *     promotion
 * @param lastError why the last run failed, or that it is overdue
 */
public record SnapshotScheduleView(
    String volume,
    String every,
    long everySeconds,
    int keep,
    Instant next,
    @JsonUnwrapped @Nullable StartTime start,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean paused,
    @Nullable String lastError) {}
