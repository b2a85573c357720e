package io.sandrift.server.balance;

import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Measures, for the data planner, the IOPS that this server's hosts get from each volume and how
 * much they wait. Used by one thread.
 */
final class VolumeGauge {

  static final int MAX_VOLUMES = 64;

  private final Function<String, Optional<VolumeId>> lineages;
  private final Predicate<String> isLimited;
  private Map<String, Qos.Usage> last = Map.of();
  private long lastAt;

  /**
   * @param isLimited whether the planner has throttled a volume
   */
  VolumeGauge(Function<String, Optional<VolumeId>> lineages, Predicate<String> isLimited) {
    this.lineages = lineages;
    this.isLimited = isLimited;
  }

  /** Ends a window of measuring. */
  List<VolumeLoad> measure(List<Qos.Usage> usages, long nowNanos) {
    double seconds = Math.max(1, nowNanos - lastAt) / 1e9;
    Map<String, Qos.Usage> next = new HashMap<>();
    List<VolumeLoad> loads = new ArrayList<>();
    for (Qos.Usage usage : usages) {
      next.put(usage.name(), usage);
      lineages.apply(usage.name()).ifPresent(lineage -> loads.add(load(usage, lineage, seconds)));
    }
    last = next;
    lastAt = nowNanos;
    return loads.stream()
        .sorted(Comparator.comparingInt(this::rank).thenComparingDouble(each -> -each.iops()))
        .limit(MAX_VOLUMES)
        .toList();
  }

  private VolumeLoad load(Qos.Usage now, VolumeId lineage, double seconds) {
    Qos.Usage before = last.get(now.name());
    if (before == null) {
      return new VolumeLoad(now.name(), lineage, now.limits().minIops(), 0, 0);
    }
    Traffic rate = now.total().minus(before.total()).per(seconds);
    // Only a command that has ended is timed, so a stall would look like idleness.
    double waiting =
        rate.commands() > 0 ? rate.busySeconds() : Math.min(before.inFlight(), now.inFlight());
    return new VolumeLoad(
            now.name(),
            lineage,
            now.limits().minIops(),
            Math.max(0, rate.commands()),
            Math.max(0, waiting))
        .withBytes(
            Math.max(0, rate.bytes() - rate.writtenBytes()), Math.max(0, rate.writtenBytes()));
  }

  /**
   * A volume's priority in the report, lowest first. The planner considers an unlisted volume idle.
   */
  private int rank(VolumeLoad volume) {
    if ((volume.iops() < volume.minIops() && volume.waiting() > 0.1)
        || isLimited.test(volume.name())) {
      return 0;
    }
    return volume.minIops() > 0 && volume.iops() > 0 ? 1 : 2;
  }
}
