package io.sandrift.server.monitoring.trend;

import io.sandrift.volume.api.monitoring.TrendsView.Series;
import java.util.List;

/**
 * The quantities, such as used space and IOPS, that are recorded in the history of a server or the
 * cluster. Their order is part of the files' format and of the servers' protocol.
 */
public enum Quantity {
  USED(Series.USED, Rule.LAST, Rule.SUM),
  CAPACITY(Series.CAPACITY, Rule.LAST, Rule.SUM),
  PROMISED(Series.PROVISIONED, Rule.LAST, Rule.LAST),
  OPERATIONS(Series.OPERATIONS, Rule.MEAN, Rule.SUM),
  THROUGHPUT(Series.THROUGHPUT, Rule.MEAN, Rule.SUM),
  SESSIONS(Series.SESSIONS, Rule.MEAN, Rule.SUM),
  PRESSURE(Series.PRESSURE, Rule.MEAN, Rule.MEAN),
  PEAK_PRESSURE(Series.PEAK_PRESSURE, Rule.MAX, Rule.MAX),
  LATENCY_P50(Series.LATENCY_P50, Rule.BY_OPERATIONS, Rule.BY_OPERATIONS),
  LATENCY_P99(Series.LATENCY_P99, Rule.BY_OPERATIONS, Rule.BY_OPERATIONS);

  public static final List<Quantity> ALL = List.of(values());

  /** How several values are aggregated. */
  public enum Rule {
    LAST,
    SUM,
    MAX,
    MEAN,
    /** A mean in which idle time and idle servers don't count. */
    BY_OPERATIONS
  }

  public final Series series;
  public final Rule overTime;
  final Rule overServers;

  Quantity(Series series, Rule overTime, Rule overServers) {
    this.series = series;
    this.overTime = overTime;
    this.overServers = overServers;
  }
}
