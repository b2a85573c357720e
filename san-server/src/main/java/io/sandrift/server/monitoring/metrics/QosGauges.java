package io.sandrift.server.monitoring.metrics;

import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.volume.catalog.Limits;
import java.util.Comparator;
import java.util.Map;

/** Exports the limits and the traffic of mounted volumes as metrics. */
public final class QosGauges {

  /** Bounds the series on the metrics page. */
  private static final int MAX_VOLUMES = 500;

  private QosGauges() {}

  /** Adds the metrics of the busiest volumes at this server, and returns the page. */
  public static Measurements addTo(Measurements page, Qos qos, HostedLineages lineages) {
    page.register(ServerMetrics.GUARANTEED_IOPS, qos::guaranteedIops);
    qos.usage().stream()
        .sorted(Comparator.comparingDouble(usage -> -usage.total().commands()))
        .limit(MAX_VOLUMES)
        .forEach(usage -> addVolume(page, usage.name(), usage.limits(), usage.total()));
    lineages.allHosted().stream()
        .map(open -> Map.entry(open.spec().name().value(), open.reads().sum()))
        .filter(its -> its.getValue().all() > 0)
        .sorted(Comparator.comparingLong(its -> -its.getValue().all()))
        .limit(MAX_VOLUMES)
        .forEach(
            its -> {
              page.register(ServerMetrics.VOLUME_LOCAL_READS, its.getKey(), its.getValue()::local);
              page.register(
                  ServerMetrics.VOLUME_FORWARDED_READS, its.getKey(), its.getValue()::forwarded);
            });
    return page;
  }

  private static void addVolume(Measurements page, String name, Limits limits, Traffic total) {
    page.register(ServerMetrics.VOLUME_COMMANDS, name, total::commands);
    page.register(ServerMetrics.VOLUME_TRANSFERRED, name, total::bytes);
    if (!limits.equals(Limits.NONE)) {
      page.register(ServerMetrics.VOLUME_LIMITED, name, total::heldSeconds);
      page.register(ServerMetrics.VOLUME_MAX_IOPS, name, limits::maxIops);
      page.register(ServerMetrics.VOLUME_MAX_BANDWIDTH, name, limits::maxBytesPerSecond);
      page.register(ServerMetrics.VOLUME_MIN_IOPS, name, limits::minIops);
    }
  }
}
