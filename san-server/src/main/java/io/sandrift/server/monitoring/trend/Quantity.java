package io.sandrift.server.monitoring.trend;

import java.util.List;

/**
 * The quantities, such as used space and IOPS, that are recorded in the history of a server or the
 * cluster. Their order is part of the files' format and of the servers' protocol.
 */
public enum Quantity {
  USED("usedBytes", Rule.LAST, Rule.SUM),
  CAPACITY("capacityBytes", Rule.LAST, Rule.SUM),
  PROMISED("promisedBytes", Rule.LAST, Rule.LAST),
  OPERATIONS("operationsPerSecond", Rule.MEAN, Rule.SUM),
  THROUGHPUT("bytesPerSecond", Rule.MEAN, Rule.SUM),
  SESSIONS("sessions", Rule.MEAN, Rule.SUM),
  PRESSURE("pressure", Rule.MEAN, Rule.MEAN),
  PEAK_PRESSURE("peakPressure", Rule.MAX, Rule.MAX),
  LATENCY_P50("latencyP50Micros", Rule.BY_OPERATIONS, Rule.BY_OPERATIONS),
  LATENCY_P99("latencyP99Micros", Rule.BY_OPERATIONS, Rule.BY_OPERATIONS);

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

  public final String field;
  public final Rule overTime;
  final Rule overServers;

  Quantity(String field, Rule overTime, Rule overServers) {
    this.field = field;
    this.overTime = overTime;
    this.overServers = overServers;
  }
}
