package io.sandrift.volume.balance;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the data planner's log: an action that it took or advised, the reason, and the hosts'
 * performance before and after.
 *
 * @param advice whether the mode kept the planner from taking the step
 * @param volume the volume whose performance is given; empty for all volumes
 * @param after measured ten seconds after the step has ended; null until then
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PlannerDecision(
    Instant at,
    ActionKind lever,
    String action,
    String reason,
    boolean advice,
    String volume,
    HostPerformance before,
    @Nullable HostPerformance after) {

  public enum ActionKind {
    AVOID,
    ASIDE,
    RETURN,
    LEAD,
    MOVE,
    LIMIT;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The IOPS and the latency that hosts get.
   *
   * @param waitMillis with no IOPS: the least that they have waited, or 0 if they ask for nothing
   */
  public record HostPerformance(long iops, double waitMillis) {

    /**
     * @param waiting the mean number of commands in flight
     */
    static HostPerformance of(double iops, double waiting) {
      if (iops == 0) {
        return new HostPerformance(0, waiting == 0 ? 0 : (double) DataPlanner.INTERVAL.toMillis());
      }
      return new HostPerformance(
          Math.max(1, Math.round(iops)), Math.round(1e4 * waiting / iops) / 10.0);
    }

    public String inWords() {
      if (iops == 0) {
        return waitMillis == 0 ? "nothing (no requests)" : "no answers (requests stalled)";
      }
      return String.format(Locale.ROOT, "%d IOPS at %.1f ms", iops, waitMillis);
    }
  }

  PlannerDecision withGain(HostPerformance now) {
    return new PlannerDecision(at, lever, action, reason, advice, volume, before, now);
  }
}
