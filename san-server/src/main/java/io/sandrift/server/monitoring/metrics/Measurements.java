package io.sandrift.server.monitoring.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.jmx.JmxReporter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds one server's metric values, in a Dropwizard registry. Callers get counters by their
 * declaration in {@link ServerMetrics}, and register gauges as functions. Safe for all threads.
 */
public final class Measurements implements AutoCloseable {

  /** The domain of the metrics' names in JMX. */
  private static final String JMX_DOMAIN = "io.sandrift";

  private final MetricRegistry registry = new MetricRegistry();
  private @Nullable JmxReporter jmx;

  /** The counter of a metric without a label; the same one each time. */
  public Counter counter(Metric metric) {
    return counter(metric, null);
  }

  /** The counter of one value of a metric's label; the same one each time. */
  public Counter counter(Metric metric, @Nullable String value) {
    require(metric, Metric.Type.COUNTER);
    return registry.counter(metric.registered(value));
  }

  /**
   * Registers a function that supplies a gauge, or a counter that is kept elsewhere. Replaces an
   * earlier function.
   */
  public void register(Metric metric, Supplier<? extends Number> number) {
    register(metric, null, number);
  }

  /** Registers a function for one value of a metric's label. The function must not block. */
  public void register(Metric metric, @Nullable String value, Supplier<? extends Number> number) {
    if (metric.type() == Metric.Type.SUMMARY) {
      throw new IllegalArgumentException(metric.name() + " is a summary, not a number");
    }
    String name = metric.registered(value);
    registry.remove(name);
    registry.register(name, (Gauge<Number>) number::get);
  }

  /** A histogram of nanoseconds. */
  TimeHistogram histogram(Metric metric, String value, HdrReservoir reservoir) {
    require(metric, Metric.Type.SUMMARY);
    return registry.register(metric.registered(value), new TimeHistogram(reservoir));
  }

  /** The underlying Dropwizard registry. */
  MetricRegistry registry() {
    return registry;
  }

  /** Publishes the metrics in JMX, until {@link #close}. */
  public synchronized void showInJmx() {
    if (jmx == null) {
      jmx = JmxReporter.forRegistry(registry).inDomain(JMX_DOMAIN).build();
      jmx.start();
    }
  }

  /** Removes the metrics from JMX. May be called twice. */
  @Override
  public synchronized void close() {
    if (jmx != null) {
      jmx.close();
      jmx = null;
    }
  }

  private static void require(Metric metric, Metric.Type type) {
    if (metric.type() != type) {
      throw new IllegalArgumentException(
          metric.name() + " is a " + metric.type() + ", not a " + type);
    }
  }
}
