package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.Move;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Caches what the reconciler (the service that rebuilds and moves replicas) knows about one lineage
 * (a volume with its snapshots and clones): its partition map, its planned moves, and the
 * partitions that may need a change. So a volume whose replicas are all in place costs only a few
 * comparisons in each poll. Used by one thread.
 */
final class WatchedLineage {

  private static final long SIZES_KNOWN_NANOS = Duration.ofSeconds(30).toNanos();

  private final Map<Integer, UnsettledPartition> unsettled = new TreeMap<>();
  private HostedLineage hosted;
  private PartitionMap map;
  private Set<ServerId> holders = Set.of();
  private int wanted;
  private List<Move> moves = List.of();
  private Map<Integer, List<Move>> movesByPartition = Map.of();
  private boolean hasChanged = true;
  private long @Nullable [] sizes;
  private long sizedAt;

  WatchedLineage(HostedLineage hosted) {
    this.hosted = hosted;
    this.map = hosted.map();
  }

  /** Adopts the volume's current state. Returns whether its set of servers has changed. */
  boolean follow(HostedLineage current, List<Move> currentMoves) {
    hosted = current;
    PartitionMap currentMap = current.map();
    int replicas = current.spec().replicas();
    if (currentMap.entries().equals(map.entries())
        && replicas == wanted
        && currentMoves.equals(moves)) {
      return false;
    }
    map = currentMap;
    wanted = replicas;
    if (!currentMoves.equals(moves)) {
      moves = currentMoves;
      movesByPartition = moves.stream().collect(Collectors.groupingBy(Move::partition));
      sizes = null;
    }
    hasChanged = true;
    Set<ServerId> before = holders;
    holders = map.servers();
    return !holders.equals(before);
  }

  /** Makes the next poll check all partitions again. */
  void unsettle() {
    hasChanged = true;
  }

  /** The partitions that this server leads and that may need a change, by number. */
  Map<Integer, UnsettledPartition> unsettled(ServerId self, long now) {
    for (int p = 0; hasChanged && p < map.size(); p++) {
      PartitionState entry = map.entry(p);
      if (entry.primary().equals(self)
          && (entry.isReplicated() || wanted > 1 || movesByPartition.containsKey(p))) {
        unsettled.computeIfAbsent(p, number -> new UnsettledPartition(entry, now));
      } else {
        unsettled.remove(p);
      }
    }
    hasChanged = false;
    if (unsettled.isEmpty()) {
      sizes = null;
      return Map.of();
    }
    return new TreeMap<>(unsettled);
  }

  void settle(int partition) {
    unsettled.remove(partition);
  }

  /** A partition's recent size. */
  long bytes(int partition, long now) {
    if (sizes == null || now - sizedAt >= SIZES_KNOWN_NANOS) {
      sizes = hosted.extents().bytesByPartition(hosted.layout());
      sizedAt = now;
    }
    return sizes[partition];
  }

  LineageSpec spec() {
    return hosted.spec();
  }

  PartitionMap map() {
    return map;
  }

  Set<ServerId> holders() {
    return holders;
  }

  int wanted() {
    return wanted;
  }

  List<Move> moves(int partition) {
    return movesByPartition.getOrDefault(partition, List.of());
  }
}
