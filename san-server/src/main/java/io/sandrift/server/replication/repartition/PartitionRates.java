package io.sandrift.server.replication.repartition;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.PartitionTraffic;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the operations and bytes per second of each partition for which this server is primary.
 * The rates are smoothed over about a minute, so that a plan isn't based on one moment. Used by one
 * thread.
 */
final class PartitionRates {

  static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final double SMOOTHING_SECONDS = 20;

  private record Place(VolumeId volume, int partition) {}

  private record Known(LineageGates opened, PartitionTraffic traffic, PartitionRate rate) {

    boolean precedes(LineageGates nowOpened, PartitionTraffic now) {
      return opened.equals(nowOpened)
          && now.operations() >= traffic.operations()
          && now.bytes() >= traffic.bytes();
    }
  }

  private Map<Place, Known> known = new HashMap<>();
  private long lastNanos;

  /** Samples the traffic counters. */
  void measure(List<HostedLineage> volumes, long nowNanos) {
    Map<Place, Known> next = new HashMap<>();
    double seconds = Math.max(1e-3, (nowNanos - lastNanos) / 1e9);
    double weight = 1 - Math.exp(-seconds / SMOOTHING_SECONDS);
    for (HostedLineage volume : volumes) {
      for (int p = 0; p < volume.layout().partitions(); p++) {
        if (!volume.gates().owns(p)) {
          continue;
        }
        Place place = new Place(volume.spec().id(), p);
        PartitionTraffic traffic = volume.gates().traffic(p);
        Known before = known.get(place);
        // The counters start again each time that the volume is opened.
        PartitionRate rate =
            before != null && before.precedes(volume.gates(), traffic)
                ? smoothed(before, traffic, seconds, weight)
                : PartitionRate.NONE;
        next.put(place, new Known(volume.gates(), traffic, rate));
      }
    }
    known = next;
    lastNanos = nowNanos;
  }

  PartitionRate of(VolumeId volume, int partition) {
    Known found = known.get(new Place(volume, partition));
    return found == null ? PartitionRate.NONE : found.rate;
  }

  private static PartitionRate smoothed(
      Known before, PartitionTraffic now, double seconds, double weight) {
    double operations = (now.operations() - before.traffic.operations()) / seconds;
    double bytes = (now.bytes() - before.traffic.bytes()) / seconds;
    return new PartitionRate(
        before.rate.operationsPerSecond()
            + weight * (operations - before.rate.operationsPerSecond()),
        before.rate.bytesPerSecond() + weight * (bytes - before.rate.bytesPerSecond()));
  }
}
