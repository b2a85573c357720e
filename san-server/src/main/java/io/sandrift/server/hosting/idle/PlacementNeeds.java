package io.sandrift.server.hosting.idle;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.reconcile.ReconcileInputs;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PartitionPlacementState;
import io.sandrift.volume.placement.PlacementStep;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.placement.ReplicaPolicy;
import io.sandrift.volume.placement.ReplicaShares;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.ServerRanking;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Decides whether a closed volume must be opened to rebuild or move replicas, by running the
 * placement policy on its partition map. An absent server stays in the in-sync sets of closed
 * volumes until they can be rebuilt, since it misses no write. Does no I/O; for one set of inputs
 * and one thread.
 */
final class PlacementNeeds {

  /** A cache key: most partitions of most volumes have the same inputs. */
  private record CacheKey(List<ServerId> replicas, List<ServerId> inSync, int wanted) {}

  private static final int MAX_ANSWERS = 20_000;

  private final ReconcileInputs inputs;
  private final PlacementTopology servers;
  private final ServerRanking ranking;
  private final Map<CacheKey, PlacementStep> answers = new HashMap<>();

  PlacementNeeds(ReconcileInputs inputs) {
    this.inputs = inputs;
    this.servers = inputs.servers();
    this.ranking = servers.ranking(inputs.space());
  }

  /**
   * @param sizes the sizes of the partitions here; called only if a copy could change its zone
   */
  boolean needsWork(PackedMap map, int wanted, Supplier<IntFunction<CopySize>> sizes) {
    if (answers.size() > MAX_ANSWERS) {
      answers.clear();
    }
    if (hasPendingMove(map)) {
      return true;
    }
    boolean maySpread = false;
    for (PartitionState entry :
        wanted > 1 || map.isReplicated() ? map.distinctEntries() : List.<PartitionState>of()) {
      PlacementStep step = answer(map, entry, wanted);
      if (!otherZones(step).isEmpty()) {
        maySpread = true;
      } else if (!(step instanceof PlacementStep.Rest || step instanceof PlacementStep.Wait)) {
        return true;
      }
    }
    return maySpread && fitsAnotherZone(map, wanted, sizes.get());
  }

  private boolean fitsAnotherZone(PackedMap packed, int wanted, IntFunction<CopySize> sizes) {
    PartitionMap map = packed.unpack();
    return IntStream.range(0, map.size())
        .anyMatch(
            p ->
                otherZones(answer(packed, map.entry(p), wanted)).stream()
                    .anyMatch(server -> ranking.isRoomy(server, sizes.apply(p))));
  }

  private static List<ServerId> otherZones(PlacementStep step) {
    return step instanceof PlacementStep.Build build && build.cause() == PlacementStep.Cause.ZONE
        ? build.candidates()
        : List.of();
  }

  private PlacementStep answer(PackedMap map, PartitionState entry, int wanted) {
    return answers.computeIfAbsent(
        new CacheKey(entry.replicas(), entry.inSync(), wanted),
        first -> step(map.volume(), entry, wanted));
  }

  private boolean hasPendingMove(PackedMap packed) {
    List<Move> moves = inputs.moves().get(packed.volume());
    if (moves == null) {
      return false;
    }
    PartitionMap map = packed.unpack();
    return moves.stream().anyMatch(move -> move.isPending(map.entry(move.partition())));
  }

  private PlacementStep step(VolumeId volume, PartitionState entry, int wanted) {
    List<ServerId> members = entry.inSync().stream().filter(servers::isPresent).toList();
    if (members.isEmpty()) {
      return new PlacementStep.Wait(); // no replica could be primary
    }
    if (entry.replicas().stream().filter(servers::isPresent).count() > members.size()) {
      return new PlacementStep.Arrange(entry.replicas()); // stands for a join
    }
    // It doesn't matter which replica is a closed volume's primary, so a drain opens no
    // volume. A hand-over must not hide the next step either.
    PartitionState led =
        entry.next(
            entry.replicas().stream()
                .filter(members::contains)
                .sorted(Comparator.comparing(server -> !servers.isAvailable(server)))
                .toList());
    // The copy counts as empty, so that answers can be shared. Zones are checked again with sizes.
    return ReplicaPolicy.next(
        new PartitionPlacementState(0, led, wanted, inputs.overdue(), true, List.of()),
        servers,
        new ReplicaShares(
            new PartitionMap(volume, 0, List.of(led)), wanted, servers, ClusterSpace.UNKNOWN),
        ranking);
  }
}
