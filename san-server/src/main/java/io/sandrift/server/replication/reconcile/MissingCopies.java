package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementTopology;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The replicas that one volume needs next: one for each partition that lacks any. The reconciler
 * (the service that rebuilds and moves replicas) checks that they all fit before it starts a
 * rebuild.
 *
 * @param wishes the wanted replicas of the partitions for which this server is primary
 * @param candidates the servers that may take them, the best first
 * @param bytes their size, plus an estimate for the replicas of other primaries that have nowhere
 *     else to go
 */
record MissingCopies(
    VolumeId volume,
    List<ReplicaBuilder.WantedReplica> wishes,
    Set<ServerId> candidates,
    long bytes) {

  /**
   * Orders volumes by need: the fewest replicas first, then the one that is complete soonest.
   * Volumes in the trash come last.
   */
  static final Comparator<MissingCopies> BY_NEED =
      Comparator.comparing((MissingCopies each) -> each.wishes.get(0).volume().isInTrash())
          .thenComparingInt(
              each ->
                  each.wishes.stream()
                      .mapToInt(ReplicaBuilder.WantedReplica::copies)
                      .min()
                      .orElse(0))
          .thenComparingLong(MissingCopies::bytes);

  /**
   * @param wishes at least one
   */
  static MissingCopies of(
      ServerId self,
      WatchedLineage volume,
      List<ReplicaBuilder.WantedReplica> wishes,
      ReconcileInputs cluster) {
    Set<ServerId> candidates = new LinkedHashSet<>();
    wishes.forEach(wish -> candidates.addAll(wish.step().candidates()));
    long own = wishes.stream().mapToLong(wish -> wish.transfer().bytes()).sum();
    long ledElsewhere =
        volume.map().entries().stream()
            .filter(
                entry ->
                    !entry.primary().equals(self) && lacksACopy(entry, volume.wanted(), cluster))
            .filter(entry -> dependsOn(candidates, entry, cluster.servers()))
            .count();
    return new MissingCopies(
        volume.spec().id(), wishes, candidates, own + ledElsewhere * (own / wishes.size()));
  }

  private static boolean lacksACopy(PartitionState entry, int wanted, ReconcileInputs cluster) {
    PlacementTopology servers = cluster.servers();
    return servers.isPresent(entry.primary())
        && entry.replicas().stream()
                .filter(
                    id ->
                        servers.isPresent(id)
                            || !(cluster.overdue().contains(id) || servers.removed().contains(id)))
                .count()
            < wanted;
  }

  private static boolean dependsOn(
      Set<ServerId> candidates, PartitionState entry, PlacementTopology servers) {
    List<ServerId> possible =
        servers.present().keySet().stream()
            .filter(id -> servers.isAvailable(id) && !entry.replicas().contains(id))
            .toList();
    return !possible.isEmpty() && candidates.containsAll(possible);
  }
}
