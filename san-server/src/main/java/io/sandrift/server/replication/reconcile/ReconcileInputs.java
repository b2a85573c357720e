package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ClusterSpace;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of the cluster that the reconciler (the service that rebuilds and moves replicas) uses,
 * together with a volume's partition map, to decide whether the volume's replicas must change.
 *
 * @param overdue the servers that have been absent for too long
 * @param moves the replica moves of the running repartitioning plans, by lineage (a volume with its
 *     snapshots and clones)
 * @param space the cluster's space as it was lately; unknown where it couldn't change any zone
 */
public record ReconcileInputs(
    PlacementTopology servers,
    Set<ServerId> overdue,
    Map<VolumeId, List<Move>> moves,
    ClusterSpace space) {

  /** The inputs until the servers are known, with which nothing can be done. */
  public static final ReconcileInputs NONE =
      new ReconcileInputs(
          new PlacementTopology(Map.of(), Set.of(), Set.of(), Set.of()),
          Set.of(),
          Map.of(),
          ClusterSpace.UNKNOWN);
}
