package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementStep.Cause;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ServerRanking;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step that brings a partition's replicas to where they belong, such as rebuilding
 * a lost replica, following a plan, or handing over the primary role.
 *
 * <p>The first {@code wanted} replicas are the <i>target</i>, the others the <i>tail</i>. A new
 * replica takes the place of the old replica, which goes to the tail. The tail is dropped once all
 * of the target is in sync, so no step costs a copy that is needed.
 *
 * <pre>
 *  c replaces a:   a b  ──build──▶  (c) b | a  ──join──▶  c b | a  ──hand over, drop──▶  c b
 * </pre>
 *
 * <p>Nothing is remembered between steps: a new primary continues from the entry. A replacement
 * that is no longer needed, because the plan was paused or the old replica is back, is the least
 * useful copy, and is dropped like any other surplus.
 */
public final class ReplicaPolicy {

  private final PartitionPlacementState situation;
  private final PartitionState entry;
  private final PlacementTopology servers;
  private final ReplicaShares shares;
  private final ServerRanking ranking;

  /** The plan's current move. */
  private final Optional<Move> move;

  /** The replicas in the order that they should have. */
  private final List<ServerId> order;

  private final List<ServerId> target;

  private ReplicaPolicy(
      PartitionPlacementState situation,
      PlacementTopology servers,
      ReplicaShares shares,
      ServerRanking ranking) {
    this.situation = situation;
    this.entry = situation.entry();
    this.servers = servers;
    this.shares = shares;
    this.ranking = ranking;
    this.move = situation.moves().stream().filter(planned -> planned.isPending(entry)).findFirst();
    this.order = order();
    this.target = order.subList(0, Math.min(situation.wanted(), order.size()));
  }

  /** Returns the primary's next action. */
  public static PlacementStep next(
      PartitionPlacementState situation,
      PlacementTopology servers,
      ReplicaShares shares,
      ServerRanking ranking) {
    ReplicaPolicy policy = new ReplicaPolicy(situation, servers, shares, ranking);
    return policy
        .arrange()
        .or(policy::lead)
        .or(policy::repair)
        .or(policy::followPlan)
        .or(policy::spread)
        .orElseGet(policy::idle);
  }

  /** Returns the replica that the primary makes next for one that is missing. */
  static Optional<PlacementStep.Build> repair(
      PartitionPlacementState situation,
      PlacementTopology servers,
      ReplicaShares shares,
      ServerRanking ranking) {
    return new ReplicaPolicy(situation, servers, shares, ranking).repair();
  }

  // ---- Which replicas stay.

  private List<ServerId> order() {
    List<ServerId> kept = new ArrayList<>(entry.replicas());
    while (kept.size() > situation.wanted()) {
      kept.remove(Collections.min(kept, byUsefulness(kept)));
    }
    List<ServerId> ordered = new ArrayList<>(entry.replicas());
    int vacant = 0;
    for (int tail = kept.size(); tail < ordered.size(); tail++) {
      if (kept.contains(ordered.get(tail))) {
        while (kept.contains(ordered.get(vacant))) {
          vacant++;
        }
        Collections.swap(ordered, vacant, tail);
      }
    }
    return ordered;
  }

  /** The least useful first. */
  private Comparator<ServerId> byUsefulness(List<ServerId> replicas) {
    return Comparator.<ServerId, Boolean>comparing(server -> !isMovingOut(server))
        .thenComparing(server -> !isLost(server))
        .thenComparing(servers::isPresent)
        .thenComparing(server -> !ranking.sharesZone(server, replicas))
        .thenComparing(this::isInSync)
        .thenComparing(servers::isAvailable)
        .thenComparing(server -> -replicas.indexOf(server));
  }

  private Optional<PlacementStep> arrange() {
    if (order.size() > target.size() && target.stream().allMatch(this::isInSync)) {
      return Optional.of(
          target.contains(entry.primary())
              ? new PlacementStep.Arrange(target)
              : new PlacementStep.HandOver(successor().orElse(target.get(0))));
    }
    return order.equals(entry.replicas())
        ? Optional.empty()
        : Optional.of(new PlacementStep.Arrange(order));
  }

  // ---- Which replica is the primary.

  private Optional<PlacementStep> lead() {
    if (servers.draining().contains(entry.primary())) {
      return successor().map(PlacementStep.HandOver::new);
    }
    if (isSlow(entry.primary())) {
      return successor().filter(next -> !isSlow(next)).map(PlacementStep.HandOver::new);
    }
    // A hand-over would restart the joins in progress.
    return shouldLeadReturn() && situation.isSteady() && order.stream().noneMatch(this::isJoining)
        ? Optional.of(new PlacementStep.HandOver(target.get(0)))
        : Optional.empty();
  }

  private boolean shouldLeadReturn() {
    ServerId preferred = target.get(0);
    return !preferred.equals(entry.primary())
        && mayBePrimary(preferred)
        && !isMovingOut(preferred)
        && !isSlow(preferred);
  }

  private Optional<ServerId> successor() {
    return target.stream().filter(this::mayBePrimary).min(Comparator.comparing(this::isSlow));
  }

  private boolean mayBePrimary(ServerId server) {
    return isInSync(server) && servers.isAvailable(server);
  }

  // ---- New replicas.

  private Optional<PlacementStep.Build> repair() {
    return rebuild().or(this::grow);
  }

  private Optional<PlacementStep.Build> rebuild() {
    return target.stream()
        .filter(this::isLost)
        .filter(server -> servers.hasLeft(server) || !servers.isOutage())
        .findFirst()
        .flatMap(lost -> build(Cause.REBUILD, candidates(lost), target.indexOf(lost)));
  }

  private Optional<PlacementStep.Build> grow() {
    return target.size() < situation.wanted()
        ? build(Cause.GROWTH, candidates(null), target.size())
        : Optional.empty();
  }

  private Optional<PlacementStep.Build> followPlan() {
    return move.filter(planned -> target.contains(planned.from()))
        .flatMap(
            planned -> build(Cause.PLAN, destinations(planned), target.indexOf(planned.from())));
  }

  /**
   * Returns the destination that the plan names, unless that server has got a replica for another
   * reason meanwhile. The server may be draining, because a cancelled removal moves replicas back
   * there.
   */
  private List<ServerId> destinations(Move planned) {
    return order.contains(planned.to())
        ? candidates(planned.from())
        : Stream.of(planned.to()).filter(servers::isPresent).toList();
  }

  private Optional<PlacementStep> spread() {
    if (!areAllInSync() || !situation.moves().isEmpty() || servers.isOutage()) {
      return Optional.empty();
    }
    for (int place = target.size() - 1; place > 0; place--) {
      if (ranking.sharesZone(target.get(place), target)) {
        List<ServerId> elsewhere =
            candidates(null).stream().filter(id -> !ranking.sharesZone(id, target)).toList();
        List<ServerId> withFreeSpace =
            elsewhere.stream().filter(id -> ranking.isRoomy(id, situation.size())).toList();
        if (!withFreeSpace.isEmpty()) {
          return Optional.of(new PlacementStep.Build(Cause.ZONE, withFreeSpace, place));
        }
        return elsewhere.isEmpty() ? Optional.empty() : Optional.of(new PlacementStep.Wait());
      }
    }
    return Optional.empty();
  }

  private static Optional<PlacementStep.Build> build(
      Cause cause, List<ServerId> candidates, int place) {
    return candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(new PlacementStep.Build(cause, candidates, place));
  }

  /** Returns the servers that may get a replica, the best first. */
  private List<ServerId> candidates(@Nullable ServerId replaced) {
    List<ServerId> staying =
        target.stream().filter(server -> !server.equals(replaced) && !isLost(server)).toList();
    return ranking.rank(
        shares.order(situation.partition()).stream().filter(id -> !order.contains(id)).toList(),
        situation.size(),
        staying,
        Comparator.comparing(this::isSlow)
            .thenComparingInt(server -> rankInPlan(server, replaced))
            .thenComparing(situation.withoutClass()::contains));
  }

  /**
   * The server that the plan puts in that place ranks first. Servers that the plan needs for
   * another place, or empties, rank last.
   */
  private int rankInPlan(ServerId server, @Nullable ServerId replaced) {
    for (Move planned : situation.moves()) {
      if (planned.to().equals(server)) {
        return planned.from().equals(replaced) ? -1 : 1;
      }
      if (planned.from().equals(server)) {
        return 2;
      }
    }
    return 0;
  }

  private PlacementStep idle() {
    return areAllInSync() && move.isEmpty() && !shouldLeadReturn()
        ? new PlacementStep.Rest()
        : new PlacementStep.Wait();
  }

  // ---- The state of a replica.

  private boolean areAllInSync() {
    return order.stream().allMatch(this::isInSync);
  }

  /**
   * A replica whose server has gone doesn't count, because it is about to be taken out of the
   * in-sync set.
   */
  private boolean isInSync(ServerId server) {
    return entry.inSync().contains(server) && servers.isPresent(server);
  }

  private boolean isJoining(ServerId server) {
    return servers.isPresent(server) && !isInSync(server) && !isLost(server);
  }

  private boolean isLost(ServerId server) {
    return !entry.inSync().contains(server)
        && (situation.overdue().contains(server) || servers.hasLeft(server));
  }

  private boolean isSlow(ServerId server) {
    return situation.slow().contains(server);
  }

  private boolean isMovingOut(ServerId server) {
    return move.isPresent() && move.get().from().equals(server);
  }
}
