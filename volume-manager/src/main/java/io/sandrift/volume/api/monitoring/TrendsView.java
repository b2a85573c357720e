package io.sandrift.volume.api.monitoring;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The history of space, load and latency, in steps of equal length.
 *
 * @param server empty for the cluster
 * @param at the start of each step, in seconds since 1970
 * @param series a value for each step, null where nothing was measured. usedBytes, capacityBytes
 *     and promisedBytes are those at the step's end. operationsPerSecond, bytesPerSecond, sessions
 *     and pressure are means. peakPressure is the highest of any server. latencyP50Micros and
 *     latencyP99Micros are means of each second's percentile, weighted by operations; null where
 *     nothing was measured
 */
public record TrendsView(
    String server, long stepSeconds, List<Long> at, Map<String, List<@Nullable Number>> series) {

  /** The keys of {@code series}. */
  public enum Series {
    USED("usedBytes"),
    CAPACITY("capacityBytes"),
    PROVISIONED("promisedBytes"),
    OPERATIONS("operationsPerSecond"),
    THROUGHPUT("bytesPerSecond"),
    SESSIONS("sessions"),
    PRESSURE("pressure"),
    PEAK_PRESSURE("peakPressure"),
    LATENCY_P50("latencyP50Micros"),
    LATENCY_P99("latencyP99Micros");

    private final String key;

    Series(String key) {
      this.key = key;
    }

    @Override
    public String toString() {
      return key;
    }
  }

  /** Null if nothing was measured in that step, or if the server doesn't know the series. */
  public @Nullable Number value(Series of, int step) {
    List<@Nullable Number> values = series.get(of.key);
    return values == null || step >= values.size() ? null : values.get(step);
  }
}
