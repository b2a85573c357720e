package io.sandrift.volume.balance;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the data planner's log: an action that it took or advised, the reason, and the hosts' performance before and after.
 *
 * @param advice whether the mode kept the planner from taking the step
 * @param volume the volume whose performance is given; empty for all volumes
 * @param after measured ten seconds after the step has ended; null until then
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Decision(
    Instant at,
    Lever lever,
    String action,
    String reason,
    boolean advice,
    String volume,
    Service before,
    @Nullable Service after) {

  public enum Lever {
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
  public record Service(long iops, double waitMillis) {

    /**
     * @param waiting the mean number of commands in flight
     */
    static Service of(double iops, double waiting) {
      if (iops == 0) {
        return new Service(0, waiting == 0 ? 0 : (double) DataPlanner.INTERVAL.toMillis());
      }
      return new Service(Math.max(1, Math.round(iops)), Math.round(1e4 * waiting / iops) / 10.0);
    }

    public String inWords() {
      if (iops == 0) {
        return waitMillis == 0 ? "nothing (no requests)" : "no answers (requests stalled)";
      }
      return String.format(Locale.ROOT, "%d IOPS at %.1f ms", iops, waitMillis);
    }
  }

  Decision withGain(Service now) {
    return new Decision(at, lever, action, reason, advice, volume, before, now);
  }
}
