package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.balance.Shift;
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

/** Tracks the data planner's replica moves that are in progress. Moves between servers run as an ordinary repartition plan, which needs no master; the orders only add the disk that each replica goes to. Used by one thread. */
final class RunningShifts {

  /** Moves within servers are planned anew if no server has worked on one for this long. */
  private static final long STALL_NANOS = Duration.ofSeconds(20).toNanos();

  /** The pause after an administrator's plan, and after one that was cancelled or has failed. */
  private static final long REST_NANOS = Duration.ofMinutes(5).toNanos();

  private final PlannerMoves plans;
  private final LongSupplier nanoTime;
  private List<Shift> shifts = List.of();
  private long deadline;
  private boolean isPlanDue;
  private boolean isPlanMoving;
  private OptionalLong plan = OptionalLong.empty();
  private long restUntil;

  RunningShifts(PlannerMoves plans, LongSupplier nanoTime) {
    this.plans = plans;
    this.nanoTime = nanoTime;
    this.restUntil = nanoTime.getAsLong();
  }

  List<Shift> all() {
    return shifts;
  }

  /** The moves that are running now; none while their plan is paused or not yet accepted. */
  List<Shift> underWay() {
    return isPlanDue || (plan.isPresent() && !isPlanMoving) ? List.of() : shifts;
  }

  /** The server that carries out a move: the source for a handover of the primary role, and otherwise the destination. */
  static ServerId actor(Shift shift) {
    return (shift.goal() == Shift.Goal.LEAD ? shift.from() : shift.to()).server();
  }

  boolean isAnythingMoving() {
    return !shifts.isEmpty() || !plans.unfinished().isEmpty();
  }

  /** Whether moves wait only for the servers to learn of them. */
  boolean isPlanDue() {
    return isPlanDue;
  }

  boolean isResting() {
    return restUntil - nanoTime.getAsLong() > 0;
  }

  /** Primary roles may be handed over beside the moves that are in progress. */
  void begin(List<Shift> planned) {
    if (planned.stream().allMatch(shift -> shift.goal() == Shift.Goal.LEAD) && isAnythingMoving()) {
      shifts = Stream.concat(shifts.stream(), planned.stream()).toList();
    } else if (!planned.isEmpty()) {
      shifts = planned;
      deadline = nanoTime.getAsLong() + STALL_NANOS;
      isPlanDue = true;
    }
  }

  /** Updates the moves from the servers' answers to the orders that contained them. Blocks. */
  void follow(Map<ServerId, Orders.Answer> answers) {
    long now = nanoTime.getAsLong();
    if (isPlanDue) {
      if (deadline - now > 0 && !answers.values().stream().allMatch(Orders.Answer::ready)) {
        return;
      }
      plan = beginPlan();
    }
    PlanState state = plan.isEmpty() ? PlanState.DONE : plans.stateOf(plan.getAsLong());
    boolean hasPlan = !state.isOver();
    isPlanMoving = state.isMoving();
    if ((!hasPlan && state != PlanState.DONE)
        || !plans.unfinished().stream().allMatch(Repartitioner::isThePlanners)) {
      restUntil = now + REST_NANOS;
    }
    plan = hasPlan ? plan : OptionalLong.empty();
    if (answers.values().stream().anyMatch(Orders.Answer::copying)) {
      deadline = now + STALL_NANOS;
    }
    boolean isOverdue = now - deadline > 0;
    shifts =
        shifts.stream()
            .filter(shift -> shift.changesServer() ? hasPlan : !isOverdue)
            .filter(
                shift -> {
                  Orders.Answer answer = answers.get(actor(shift));
                  return answer == null
                      || answer.awaited().stream().anyMatch(its -> isSame(its, shift));
                })
            .toList();
  }

  /** An earlier server echoes a move without the figures that it doesn't know. */
  private static boolean isSame(Shift one, Shift other) {
    return one.copy().lineage().equals(other.copy().lineage())
        && one.copy().partition() == other.copy().partition()
        && one.from().equals(other.from())
        && one.to().equals(other.to());
  }

  private OptionalLong beginPlan() {
    isPlanDue = false;
    List<Move> moves =
        shifts.stream()
            .filter(Shift::changesServer)
            .map(
                shift ->
                    new Move(
                        shift.copy().volume(),
                        shift.copy().lineage(),
                        shift.copy().partition(),
                        shift.from().server(),
                        shift.to().server(),
                        shift.copy().bytes()))
            .toList();
    return moves.isEmpty()
        ? OptionalLong.empty()
        : plans.runForPlanner(
            new Plan("balance", moves, moves.stream().mapToLong(Move::bytes).sum(), List.of()));
  }

  /** Whether a copy is on its way to such a server, also by the plan of an earlier master. */
  boolean goesTo(Predicate<ServerId> servers) {
    return shifts.stream().map(RunningShifts::actor).anyMatch(servers)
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
