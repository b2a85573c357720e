package io.sandrift.server.monitoring.metrics;

import io.sandrift.volume.redundancy.MaintenanceEffect;
import io.sandrift.volume.redundancy.Redundancy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Exports the volumes' redundancy as metrics. Computing it takes a call to each server, so it is
 * computed for each Prometheus scrape, and isn't in JMX.
 */
public final class RedundancyGauges {

  /** Bounds the number of series, because every server reports on the whole cluster. */
  static final int MAX_VOLUMES = 500;

  private static final Map<Metric, ToLongFunction<Redundancy>> BY_VOLUME =
      Map.of(
          ServerMetrics.VOLUME_COPIES,
          Redundancy::copies,
          ServerMetrics.VOLUME_COPIES_WANTED,
          Redundancy::wanted,
          ServerMetrics.VOLUME_MIN_IN_SYNC,
          each -> each.volume().live().minInSync(),
          ServerMetrics.VOLUME_ONLINE,
          each -> each.isServed() ? 1 : 0,
          ServerMetrics.VOLUME_SHARING_A_ZONE,
          Redundancy::sharingAZone,
          ServerMetrics.VOLUME_REBUILD_BYTES,
          each -> each.rebuild().map(Redundancy.Rebuild::bytesLeft).orElse(0L),
          ServerMetrics.VOLUME_REBUILD_SECONDS,
          each ->
              each.rebuild()
                  .flatMap(Redundancy.Rebuild::timeLeft)
                  .orElse(Duration.ZERO)
                  .toSeconds());

  private RedundancyGauges() {}

  /**
   * @param volumes the worst first
   */
  public static Measurements of(List<Redundancy> volumes, MaintenanceEffect maintenance) {
    Measurements gauges = new Measurements();
    gauges.register(
        ServerMetrics.VOLUMES_IN_MAINTENANCE,
        () -> volumes.stream().filter(maintenance::explains).count());
    for (Redundancy.State state : Redundancy.State.values()) {
      gauges.register(
          ServerMetrics.VOLUMES,
          state.toString(),
          () -> volumes.stream().filter(each -> each.state() == state).count());
    }
    for (Redundancy volume : volumes.subList(0, Math.min(MAX_VOLUMES, volumes.size()))) {
      gauges.register(
          ServerMetrics.VOLUME_IN_MAINTENANCE,
          volume.volume().name().value(),
          () -> maintenance.explains(volume) ? 1 : 0);
      BY_VOLUME.forEach(
          (metric, number) ->
              gauges.register(
                  metric, volume.volume().name().value(), () -> number.applyAsLong(volume)));
    }
    return gauges;
  }
}
