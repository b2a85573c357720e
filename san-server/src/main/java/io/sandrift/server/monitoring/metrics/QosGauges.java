package io.sandrift.server.monitoring.metrics;

import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.volume.catalog.Limits;
import java.util.Comparator;

/** Exports the limits and the traffic of mounted volumes as metrics. */
public final class QosGauges {

  /** Bounds the series on the metrics page. */
  private static final int MOST_VOLUMES = 500;

  private QosGauges() {}

  /** Adds the metrics of the busiest volumes at this server, and returns the page. */
  public static Measurements addTo(Measurements page, Qos qos) {
    page.tell(ServerMetrics.GUARANTEED_IOPS, qos::guaranteedIops);
    qos.usage().stream()
        .sorted(Comparator.comparingDouble(usage -> -usage.total().commands()))
        .limit(MOST_VOLUMES)
        .forEach(usage -> addVolume(page, usage.name(), usage.limits(), usage.total()));
    return page;
  }

  private static void addVolume(Measurements page, String name, Limits limits, Traffic total) {
    page.tell(ServerMetrics.VOLUME_COMMANDS, name, total::commands);
    page.tell(ServerMetrics.VOLUME_TRANSFERRED, name, total::bytes);
    if (!limits.equals(Limits.NONE)) {
      page.tell(ServerMetrics.VOLUME_LIMITED, name, total::heldSeconds);
      page.tell(ServerMetrics.VOLUME_MAX_IOPS, name, limits::maxIops);
      page.tell(ServerMetrics.VOLUME_MAX_BANDWIDTH, name, limits::maxBytesPerSecond);
      page.tell(ServerMetrics.VOLUME_MIN_IOPS, name, limits::minIops);
    }
  }
}
