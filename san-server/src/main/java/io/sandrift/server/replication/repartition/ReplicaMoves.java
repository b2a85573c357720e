package io.sandrift.server.replication.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.replication.reconcile.MoveOrders;
import io.sandrift.server.replication.reconcile.MoveStatus;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.MoveReport;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Passes the moves of all running plans, with their rate limits, to the reconciler, and reports
 * their progress. The reconciler at a partition's current primary makes each move. Thread-safe.
 */
final class ReplicaMoves {

  /** How often rates are shared anew, at most. */
  private static final long SHARING_NANOS = Duration.ofSeconds(1).toNanos();

  private final ServerId self;
  private final HostedLineages volumes;
  private final MoveOrders orders;
  private final AdaptiveResyncThrottle pace;

  /** Guarded by this, like {@link #followedAt}. */
  private List<PlanRecord> followed = List.of();

  private long followedAt;

  ReplicaMoves(
      ServerId self, HostedLineages volumes, MoveOrders orders, AdaptiveResyncThrottle pace) {
    this.self = self;
    this.volumes = volumes;
    this.orders = orders;
    this.pace = pace;
  }

  /** Takes up the plans that aren't over. Repeated, as primaries change and share a rate anew. */
  synchronized void follow(List<PlanRecord> plans) {
    long now = System.nanoTime();
    if (plans.equals(followed) && now - followedAt < SHARING_NANOS) {
      return;
    }
    followed = plans;
    followedAt = now;
    Map<Move, Double> limits = new LinkedHashMap<>();
    Set<Move> steady = new HashSet<>();
    for (PlanRecord plan : plans) {
      if (plan.state().isMoving()) {
        double limit = limit(plan);
        plan.plan().moves().forEach(move -> limits.put(move, limit));
        if (plan.hasSteadyRate()) {
          steady.addAll(plan.plan().moves());
        }
      }
    }
    pace.limit(limits, steady);
    // Small moves must overlap to reach a steady rate, since each step queues on the full link.
    steady.forEach(move -> limits.put(move, 0.0));
    orders.post(limits);
  }

  /** The share of a plan's rate for each server that still has data to send. */
  private double limit(PlanRecord plan) {
    if (plan.bytesPerSecond() == 0 || plan.hasSteadyRate()) {
      return (double) plan.bytesPerSecond(); // the planner's rate is for each server
    }
    Set<ServerId> senders = new HashSet<>();
    Map<VolumeId, Optional<PartitionMap>> maps = new HashMap<>();
    for (Move move : plan.plan().moves()) {
      maps.computeIfAbsent(move.volumeId(), volumes::mapOf)
          .map(map -> map.entry(move.partition()))
          .filter(entry -> move.isPending(entry) && !move.hasArrived(entry))
          .ifPresent(entry -> senders.add(entry.primary()));
    }
    return plan.bytesPerSecond() / (double) Math.max(1, senders.size());
  }

  /** Whether this server gives something away, or has moves of the plan to make. */
  boolean hasPart(Plan plan) {
    return plan.moves().stream()
        .anyMatch(move -> move.from().equals(self) || orders.status(move).isPresent());
  }

  /** The status of a move that waits; empty if it doesn't. */
  Optional<MoveStatus> blocked(Move move) {
    return orders.status(move).filter(status -> !status.obstacle().isEmpty());
  }

  /**
   * Reports on the plan's moves that this server is copying. The report is named after the first of
   * them.
   */
  Optional<MoveReport> report(Plan plan) {
    Map<Move, Long> copied = new LinkedHashMap<>();
    for (Move move : plan.moves()) {
      orders
          .status(move)
          .filter(status -> status.isBegun() && status.obstacle().isEmpty())
          .ifPresent(status -> copied.put(move, status.copiedBytes()));
    }
    if (copied.isEmpty()) {
      return Optional.empty();
    }
    Move first = copied.keySet().iterator().next();
    String activity =
        "partition %d of volume '%s' from %s to %s"
            .formatted(first.partition(), first.volume(), first.from(), first.to());
    return Optional.of(
        new MoveReport(
            self,
            copied.size() == 1 ? activity : activity + ", and " + (copied.size() - 1) + " more",
            copied.values().stream().mapToLong(Long::longValue).sum(),
            copied.keySet().stream().mapToLong(Move::bytes).sum(),
            pace.movedPerSecond(),
            false));
  }
}
