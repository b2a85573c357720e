package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks the data planner's replica moves that are in progress. Moves between servers run as an
 * ordinary repartition plan, which needs no master; the orders only add the disk that each replica
 * goes to. Used by one thread.
 */
final class RunningReplicaMoves {

  /** Moves within servers are planned anew if no server has worked on one for this long. */
  private static final long STALL_NANOS = Duration.ofSeconds(20).toNanos();

  /** The pause after an administrator's plan, and after one that was cancelled or has failed. */
  private static final long COOLDOWN_NANOS = Duration.ofMinutes(5).toNanos();

  private final PlannerMoves plans;
  private final LongSupplier nanoTime;
  private List<ReplicaMove> shifts = List.of();
  private long rate;
  private long deadline;
  private boolean isPlanDue;
  private boolean isPlanMoving;
  private OptionalLong plan = OptionalLong.empty();
  private long cooldownUntil;

  RunningReplicaMoves(PlannerMoves plans, LongSupplier nanoTime) {
    this.plans = plans;
    this.nanoTime = nanoTime;
    this.cooldownUntil = nanoTime.getAsLong();
  }

  List<ReplicaMove> all() {
    return shifts;
  }

  /** The moves that are running now; none while their plan is paused or not yet accepted. */
  List<ReplicaMove> inProgress() {
    return isPlanDue || (plan.isPresent() && !isPlanMoving) ? List.of() : shifts;
  }

  /**
   * The server that carries out a move: the source for a handover of the primary role, and
   * otherwise the destination.
   */
  static ServerId actor(ReplicaMove move) {
    return (move.goal() == ReplicaMove.Goal.LEAD ? move.from() : move.to()).server();
  }

  boolean isAnythingMoving() {
    return !shifts.isEmpty() || !plans.unfinished().isEmpty();
  }

  /** Whether moves wait only for the servers to learn of them. */
  boolean isPlanDue() {
    return isPlanDue;
  }

  boolean isCoolingDown() {
    return cooldownUntil - nanoTime.getAsLong() > 0;
  }

  /**
   * Primary roles may be handed over beside the moves that are in progress.
   *
   * @param bytesPerSecond see {@link PlannerMoves#runForPlanner(Plan, long)}
   */
  void begin(List<ReplicaMove> planned, long bytesPerSecond) {
    if (planned.stream().allMatch(move -> move.goal() == ReplicaMove.Goal.LEAD)
        && isAnythingMoving()) {
      shifts = Stream.concat(shifts.stream(), planned.stream()).toList();
    } else if (!planned.isEmpty()) {
      shifts = planned;
      rate = bytesPerSecond;
      deadline = nanoTime.getAsLong() + STALL_NANOS;
      isPlanDue = true;
    }
  }

  /** Updates the moves from the servers' answers to the orders that contained them. Blocks. */
  void follow(Map<ServerId, PlannerOrders.Answer> answers) {
    long now = nanoTime.getAsLong();
    if (isPlanDue) {
      if (deadline - now > 0 && !answers.values().stream().allMatch(PlannerOrders.Answer::ready)) {
        return;
      }
      plan = beginPlan();
    }
    PlanState state = plan.isEmpty() ? PlanState.DONE : plans.stateOf(plan.getAsLong());
    boolean hasPlan = !state.isOver();
    isPlanMoving = state.isMoving();
    if ((!hasPlan && state != PlanState.DONE)
        || !plans.unfinished().stream().allMatch(Repartitioner::isThePlanners)) {
      cooldownUntil = now + COOLDOWN_NANOS;
    }
    plan = hasPlan ? plan : OptionalLong.empty();
    if (answers.values().stream().anyMatch(PlannerOrders.Answer::copying)) {
      deadline = now + STALL_NANOS;
    }
    boolean isOverdue = now - deadline > 0;
    shifts =
        shifts.stream()
            .filter(move -> move.changesServer() ? hasPlan : !isOverdue)
            .filter(
                move -> {
                  PlannerOrders.Answer answer = answers.get(actor(move));
                  return answer == null
                      || answer.awaited().stream().anyMatch(its -> isSame(its, move));
                })
            .toList();
  }

  /** A move is identified by its replica and its two ends; its figures of load don't matter. */
  private static boolean isSame(ReplicaMove one, ReplicaMove other) {
    return one.copy().lineage().equals(other.copy().lineage())
        && one.copy().partition() == other.copy().partition()
        && one.from().equals(other.from())
        && one.to().equals(other.to());
  }

  private OptionalLong beginPlan() {
    isPlanDue = false;
    List<Move> moves =
        shifts.stream()
            .filter(ReplicaMove::changesServer)
            .map(
                move ->
                    new Move(
                        move.copy().volume(),
                        move.copy().lineage(),
                        move.copy().partition(),
                        move.from().server(),
                        move.to().server(),
                        move.copy().bytes()))
            .toList();
    return moves.isEmpty()
        ? OptionalLong.empty()
        : plans.runForPlanner(
            new Plan("balance", moves, moves.stream().mapToLong(Move::bytes).sum(), List.of()),
            rate);
  }

  /** Whether a copy is on its way to such a server, also by the plan of an earlier master. */
  boolean goesTo(Predicate<ServerId> servers) {
    return shifts.stream().map(RunningReplicaMoves::actor).anyMatch(servers)
        || plans.unfinished().stream()
            .filter(Repartitioner::isThePlanners)
            .flatMap(record -> record.plan().moves().stream())
            .map(Move::to)
            .anyMatch(servers);
  }

  /** Ends all moves where they are, also those of an earlier master. Blocks. */
  void stop() {
    shifts = List.of();
    isPlanDue = false;
    plan = OptionalLong.empty();
    plans.stopPlanner();
  }
}
