package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.ServerStatus.StoreSpace;
import io.sandrift.server.admin.query.UsageQuery.Share;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the servers how many of the copies that volumes have requested would fit. Blocks. */
public final class CopySpaceQuery {
  private final Function<VolumeId, Optional<PackedMap>> maps;
  private final Function<Collection<VolumeId>, Map<VolumeId, Share>> usage;
  private final Function<Collection<ServerId>, Map<ServerId, StoreSpace>> space;

  private record Layout(Volume volume, PackedMap map) {
    boolean hasFewerThan(int copies) {
      return map.distinctEntries().stream().anyMatch(entry -> entry.inSync().size() < copies);
    }
  }

  /**
   * @param maps gives a lineage's cached map
   * @param usage asks all running servers about these lineages
   * @param space leaves out the servers that don't answer
   */
  public CopySpaceQuery(
      Function<VolumeId, Optional<PackedMap>> maps,
      Function<Collection<VolumeId>, Map<VolumeId, Share>> usage,
      Function<Collection<ServerId>, Map<ServerId, StoreSpace>> space) {
    this.maps = maps;
    this.usage = usage;
    this.space = space;
  }

  /**
   * The replica count that each waiting volume has space for. Copies that are still being built
   * come first, and then the volumes with the fewest copies and the least data. A volume is left
   * out while a server that matters doesn't answer.
   *
   * @param waiting those that have requested more copies, one of each lineage
   * @param all one volume of each lineage
   * @param servers those that take copies
   */
  Map<Volume, Integer> copiesThatFit(
      List<Volume> waiting, List<Volume> all, List<ServerId> servers) {
    // The maps are read first, so that a copy that is completed meanwhile isn't overlooked.
    List<Layout> candidates = layouts(waiting).toList();
    List<Layout> incomplete =
        layouts(all).filter(each -> each.hasFewerThan(each.volume.live().replicas())).toList();
    List<Layout> asked = Stream.concat(candidates.stream(), incomplete.stream()).toList();
    Map<VolumeId, Share> stored =
        usage.apply(asked.stream().map(each -> each.volume.lineage()).distinct().toList());
    Map<ServerId, StoreSpace> answered =
        space.apply(
            Stream.concat(
                    servers.stream(), asked.stream().flatMap(each -> each.map.servers().stream()))
                .distinct()
                .toList());
    if (!answered.keySet().containsAll(servers)
        || stored.values().stream().anyMatch(share -> !share.missing().isEmpty())) {
      return Map.of();
    }
    ToLongFunction<Layout> bytes =
        each -> Objects.requireNonNull(stored.get(each.volume.lineage())).allocatedBytes();
    CopyBudget budget =
        new CopyBudget(
            answered.entrySet().stream()
                .filter(each -> servers.contains(each.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().fullness())));
    for (Layout each : incomplete) {
      int copies = Math.min(each.volume.live().replicas(), servers.size());
      budget.reserve(each.map.unpack(), bytes.applyAsLong(each), copies);
    }
    Map<Volume, Integer> fitting = new HashMap<>();
    Comparator<Layout> byNeed =
        Comparator.comparingInt((Layout each) -> each.volume.live().replicas())
            .thenComparingLong(bytes);
    for (Layout each : candidates.stream().sorted(byNeed).toList()) {
      if (answered.keySet().containsAll(each.map.servers())) {
        int copies = Math.min(each.volume.spec().requested().replicas(), servers.size());
        while (copies > each.volume.live().replicas()
            && !budget.reserve(each.map.unpack(), bytes.applyAsLong(each), copies)) {
          copies--;
        }
        fitting.put(each.volume, copies);
      }
    }
    return fitting;
  }

  private Stream<Layout> layouts(List<Volume> volumes) {
    return volumes.stream()
        .flatMap(
            volume -> maps.apply(volume.lineage()).map(map -> new Layout(volume, map)).stream());
  }
}
