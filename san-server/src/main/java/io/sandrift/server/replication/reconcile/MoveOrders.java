package io.sandrift.server.replication.reconcile;

import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.repartition.Move;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Passes the replica moves that the running repartitioning plans want to the reconciler (the
 * service that rebuilds and moves replicas), and passes their progress back. Thread-safe.
 */
public final class MoveOrders {

  private final BooleanSupplier isHeldBack;
  private final Runnable onEnded;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Map<VolumeId, List<Move>> posted = Map.of();
  private volatile Map<VolumeId, Double> rates = Map.of();
  private volatile Map<PartitionId, Integer> ranks = Map.of();
  private volatile Map<Move, MoveStatus> statuses = Map.of();

  /**
   * @param isHeldBack whether moves are being throttled now
   * @param onEnded told when this server has done its part of some move; must not block
   */
  public MoveOrders(BooleanSupplier isHeldBack, Runnable onEnded) {
    this.isHeldBack = isHeldBack;
    this.onEnded = onEnded;
  }

  /**
   * Replaces the moves of all running plans. A move that is left out is aborted.
   *
   * @param limits each move's limit, in bytes a second; 0 for none. The first is due first
   */
  public void post(Map<Move, Double> limits) {
    Map<VolumeId, Double> byVolume = new HashMap<>();
    limits.forEach((move, limit) -> byVolume.put(move.volumeId(), limit));
    rates = byVolume;
    Map<PartitionId, Integer> order = new HashMap<>();
    for (Move move : limits.keySet()) {
      order.putIfAbsent(new PartitionId(move.volumeId(), move.partition()), order.size());
    }
    ranks = order;
    posted = limits.keySet().stream().collect(Collectors.groupingBy(Move::volumeId));
    listeners.forEach(Runnable::run);
  }

  /** Empty unless the move is pending, and of a partition that this server leads. */
  public Optional<MoveStatus> status(Move move) {
    return Optional.ofNullable(statuses.get(move));
  }

  void onPosted(Runnable listener) {
    listeners.add(listener);
  }

  boolean isHeldBack() {
    return isHeldBack.getAsBoolean();
  }

  /** The most that a volume's moves copy each second; 0 for no limit. */
  double rate(VolumeId volume) {
    return rates.getOrDefault(volume, 0.0);
  }

  /** A partition's place in the order of the plans; those without a move come first. */
  int rank(VolumeId volume, int partition) {
    return ranks.getOrDefault(new PartitionId(volume, partition), -1);
  }

  Map<VolumeId, List<Move>> all() {
    return posted;
  }

  List<Move> moves(VolumeId volume) {
    return posted.getOrDefault(volume, List.of());
  }

  void publishStatuses(Map<Move, MoveStatus> current) {
    boolean hasEnded = !current.keySet().containsAll(statuses.keySet());
    statuses = current;
    if (hasEnded) {
      onEnded.run();
    }
  }
}
