package io.sandrift.volume.balance;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One step of the planner, as users see it.
 *
 * @param advice whether the mode kept the planner from taking the step
 * @param volume whose service is given; empty for that of all hosts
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

  /** What hosts get. */
  public record Service(long iops, double waitMillis) {}

  Decision withGain(Service now) {
    return new Decision(at, lever, action, reason, advice, volume, before, now);
  }
}
