package io.sandrift.server.monitoring.trend;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * One data point in the history of load and space: the value of every {@link Quantity} over one
 * time interval. Immutable.
 */
public final class TrendReading {
  /** Encoded: its end, its length, and a float for each quantity. */
  public static final int BYTES = Long.BYTES + Float.BYTES * (1 + Quantity.ALL.size());

  private final long epochSecond;
  private final double seconds;
  private final Map<Quantity, Double> values = new EnumMap<>(Quantity.class);

  /**
   * @param epochSecond when the stretch ended
   * @param seconds how much of it was measured
   * @param value asked once for each quantity, in their order
   */
  public TrendReading(long epochSecond, double seconds, ToDoubleFunction<Quantity> value) {
    this.epochSecond = epochSecond;
    this.seconds = seconds;
    for (Quantity quantity : Quantity.ALL) {
      values.put(quantity, value.applyAsDouble(quantity));
    }
  }

  /** Aggregates several servers' readings of the same time. */
  static TrendReading together(List<TrendReading> servers) {
    TrendReading first = servers.get(0);
    return new TrendReading(
        first.epochSecond,
        first.seconds,
        quantity -> combine(servers, quantity, quantity.overServers));
  }

  /** Merges this reading with a later reading. */
  TrendReading followedBy(TrendReading later) {
    List<TrendReading> both = List.of(this, later);
    return new TrendReading(
        later.epochSecond,
        seconds + later.seconds,
        quantity -> combine(both, quantity, quantity.overTime));
  }

  public long epochSecond() {
    return epochSecond;
  }

  public double get(Quantity quantity) {
    return values.getOrDefault(quantity, 0.0);
  }

  public double seconds() {
    return seconds;
  }

  public void encode(ByteBuffer out) {
    out.putLong(epochSecond).putFloat((float) seconds);
    values.values().forEach(value -> out.putFloat(value.floatValue()));
  }

  public static TrendReading decode(ByteBuffer in) {
    return new TrendReading(in.getLong(), in.getFloat(), quantity -> in.getFloat());
  }

  private static double combine(
      List<TrendReading> readings, Quantity quantity, Quantity.Rule rule) {
    double result = 0;
    double weights = 0;
    for (TrendReading reading : readings) {
      double value = reading.get(quantity);
      double weight =
          reading.seconds * (rule == Quantity.Rule.MEAN ? 1 : reading.get(Quantity.OPERATIONS));
      weights += weight;
      result =
          switch (rule) {
            case LAST -> value;
            case SUM -> result + value;
            case MAX -> Math.max(result, value);
            case MEAN, BY_OPERATIONS ->
                weight > 0 ? result + (value - result) * weight / weights : result;
          };
    }
    return result;
  }
}
