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
 * The inputs, besides its map, that decide whether a volume needs the reconciler.
 *
 * @param overdue the servers that have been absent for too long
 * @param moves of the running plans, by lineage
 * @param space as it was lately; unknown where it couldn't change any zone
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
