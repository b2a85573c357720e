package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ranks the servers that could take one more replica of a volume, so that each gets close to its
 * fair share of the volume. A {@linkplain InitialPlacement narrow} volume, one that is deliberately
 * kept on few servers of a large cluster, stays narrow: it is shared among six servers, and the
 * others rank last.
 */
public final class ReplicaShares {

  /** The fraction of its share that a server counts as lacking even when it has its full share. */
  private static final double MIN_LACK = 0.01;

  private final VolumeId volume;
  private final Map<ServerId, Double> lacking = new HashMap<>();
  private final Map<ServerId, Double> minLacking = new HashMap<>();

  /** The servers without a share, in one order for all partitions. */
  private final List<ServerId> spares;

  /**
   * @param wanted how many replicas each partition is to have
   */
  public ReplicaShares(
      PartitionMap map, int wanted, PlacementTopology servers, ClusterSpace space) {
    this.volume = map.volume();
    Map<ServerId, Integer> held = new HashMap<>();
    for (PartitionState entry : map.entries()) {
      entry.replicas().stream().limit(wanted).forEach(id -> held.merge(id, 1, Integer::sum));
    }
    Map<ServerId, Double> settings = new HashMap<>();
    servers.present().forEach((id, site) -> settings.put(id, site.weight()));
    Map<ServerId, Double> available = space.shares(settings);
    available.keySet().removeAll(servers.draining());
    this.spares = spares(available, held.keySet());
    spares.forEach(available::remove);
    double weights = available.values().stream().mapToDouble(Double::doubleValue).sum();
    available.forEach(
        (id, weight) -> {
          double share = weight / weights * map.size() * wanted;
          minLacking.put(id, share * MIN_LACK);
          lacking.put(id, Math.max(share * MIN_LACK, share - held.getOrDefault(id, 0)));
        });
  }

  /** Counts a replica that was just chosen, and isn't in the map yet. */
  public void add(ServerId server) {
    lacking.computeIfPresent(
        server, (id, copies) -> Math.max(minLacking.getOrDefault(id, 0.0), copies - 1));
  }

  /**
   * Orders the available servers. A server's chance to be first is proportional to the replicas
   * that it lacks. The order is random because all primaries choose at the same time, and would
   * otherwise all choose the same server.
   */
  List<ServerId> order(int partition) {
    List<ServerId> order = new ArrayList<>(RendezvousPlacement.byScore(volume, partition, lacking));
    order.addAll(spares);
    return order;
  }

  /** None if the volume is wide already. */
  private List<ServerId> spares(Map<ServerId, Double> available, Set<ServerId> holders) {
    Map<ServerId, Double> others = new HashMap<>(available);
    others.keySet().removeAll(holders);
    int vacant = InitialPlacement.SERVERS_PER_TIB - (available.size() - others.size());
    return vacant < 0
        ? List.of()
        : RendezvousPlacement.byScore(volume, 0, others).stream().skip(vacant).toList();
  }
}
