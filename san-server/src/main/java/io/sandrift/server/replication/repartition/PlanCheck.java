package io.sandrift.server.replication.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanMaker;
import io.sandrift.volume.repartition.ServerFacts;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Checks whether a plan for moving partitions between servers, which may have been made long ago,
 * can still be run. Its volumes must still exist, its replicas must be where it expects them, and
 * its destinations must be running, not draining, and have enough free space.
 */
final class PlanCheck {

  private PlanCheck() {}

  /**
   * Returns why the plan can't run, and the remedy; empty if it can.
   *
   * @param standing the cluster's current state
   * @param maps finds a lineage's newest map, even if it was renamed; empty if it is gone
   */
  static Optional<String> obstacle(
      Plan plan,
      ClusterFacts standing,
      BiFunction<VolumeName, VolumeId, Optional<PartitionMap>> maps) {
    Map<ServerId, Long> arriving = new HashMap<>();
    Map<VolumeId, Optional<PartitionMap>> known = new HashMap<>();
    for (Move move : plan.moves()) {
      Optional<PartitionMap> map =
          known.computeIfAbsent(move.volumeId(), id -> maps.apply(move.volume(), id));
      if (map.isEmpty()) {
        return Optional.of("the plan is out of date: there is no volume '" + move.volume() + "'");
      }
      PartitionState entry =
          move.partition() < map.get().size() ? map.get().entry(move.partition()) : null;
      if (entry != null && entry.isReplicated() && isRebuilt(move, entry, standing)) {
        continue;
      }
      if (entry == null || !move.isPending(entry)) {
        return Optional.of(
            "the plan is out of date: partition "
                + move.partition()
                + " of volume '"
                + move.volume()
                + "' isn't with "
                + move.from()
                + " any more; make a new plan");
      }
      if (entry.replicas().contains(move.to())) {
        if (isSurplus(move, standing)) {
          continue;
        }
        return Optional.of(
            "server '%s' has a replica of partition %d of volume '%s' already; make a new plan"
                .formatted(move.to(), move.partition(), move.volume()));
      }
      arriving.merge(move.to(), move.bytes(), Long::sum);
    }
    for (Map.Entry<ServerId, Long> arrival : arriving.entrySet()) {
      Optional<ServerFacts> server = standing.server(arrival.getKey());
      if (server.isEmpty()) {
        return Optional.of("server '" + arrival.getKey() + "' is not alive; start it, then repeat");
      }
      if (server.get().isDraining()) {
        return Optional.of(PlanMaker.drains(arrival.getKey()));
      }
      if (arrival.getValue() > server.get().usableBytes()) {
        return Optional.of(
            "the plan doesn't fit: server '"
                + arrival.getKey()
                + "' would get "
                + new ByteSize(arrival.getValue())
                + " and has room for "
                + new ByteSize(server.get().usableBytes()));
      }
    }
    return Optional.empty();
  }

  /** Replicas of a server that is gone don't wait for the plan that removes it. */
  private static boolean isRebuilt(Move move, PartitionState entry, ClusterFacts standing) {
    return standing.server(move.from()).isEmpty()
        && (!move.isPending(entry) || entry.replicas().contains(move.to()));
  }

  private static boolean isSurplus(Move move, ClusterFacts standing) {
    return standing.volumes().stream()
        .filter(volume -> volume.id().equals(move.volumeId()))
        .anyMatch(
            volume -> volume.partitions().get(move.partition()).surplus().contains(move.from()));
  }
}
