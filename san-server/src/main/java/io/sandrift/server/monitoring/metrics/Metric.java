package io.sandrift.server.monitoring.metrics;

import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one server metric: its name, type, unit, label and description. All metrics are
 * declared in {@link ServerMetrics}.
 *
 * @param name the name in Prometheus and JMX, including the unit: {@code sandrift_…}; a counter's
 *     name omits the {@code _total} that Prometheus adds
 * @param unit such as {@code bytes}; empty for a plain number
 * @param label the label that distinguishes several values, such as {@code kind}; null if the
 *     metric has a single value
 * @param sentence describes the metric
 */
public record Metric(String name, Type type, String unit, @Nullable String label, String sentence) {

  /** How a value is to be read. */
  public enum Type {
    /** Only grows, from the server's start on. */
    COUNTER,
    /** Goes up and down. */
    GAUGE,
    /** Quantiles of the last ten seconds, with a count and a sum that only grow. */
    SUMMARY
  }

  private static final Pattern NAME = Pattern.compile("sandrift(_[a-z0-9]+)+");

  public Metric {
    Objects.requireNonNull(type);
    if (!NAME.matcher(name).matches() || name.endsWith("_total")) {
      throw new IllegalArgumentException("metric '" + name + "' is not named sandrift_…");
    }
    if (!unit.isEmpty() && !name.endsWith("_" + unit)) {
      throw new IllegalArgumentException("metric " + name + " does not end with its unit " + unit);
    }
  }

  /** The name of one value among Dropwizard's metrics, and so in JMX. */
  String registered(@Nullable String value) {
    if ((label == null) != (value == null)) {
      throw new IllegalArgumentException(
          "metric " + name + (label == null ? " has no label" : " needs a value of " + label));
    }
    return value == null ? name : name + "." + value;
  }
}
