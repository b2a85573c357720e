package io.sandrift.server.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.balance.Shift;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The planner's shifts that are under way. Those between servers are an ordinary plan, which needs
 * no master; the orders only add the disk that each copy goes to. Used by one thread.
 */
final class RunningShifts {

  /** A move within a server gets this long, and more for its bytes. Then it is planned anew. */
  private static final long LEAST_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long NANOS_PER_BYTE = 500;

  private final Repartitioner plans;
  private List<Shift> shifts = List.of();
  private long deadline;
  private boolean isPlanDue;

  RunningShifts(Repartitioner plans) {
    this.plans = plans;
  }

  List<Shift> all() {
    return shifts;
  }

  /** A primary hands its role over; the destination's server places a copy. */
  static ServerId actor(Shift shift) {
    return (shift.goal() == Shift.Goal.LEAD ? shift.from() : shift.to()).server();
  }

  boolean isAnythingMoving() {
    return !shifts.isEmpty() || !plans.unfinished().isEmpty();
  }

  void begin(List<Shift> planned) {
    if (!planned.isEmpty()) {
      long most =
          Collections.max(
              planned.stream()
                  .collect(
                      Collectors.groupingBy(
                          RunningShifts::actor,
                          Collectors.summingLong(shift -> shift.copy().bytes())))
                  .values());
      shifts = planned;
      deadline = System.nanoTime() + LEAST_NANOS + NANOS_PER_BYTE * most;
      isPlanDue = true;
    }
  }

  /** Takes the answers to orders that had these shifts. The servers now know the disks. Blocks. */
  void follow(Map<ServerId, Orders.Answer> answers) {
    boolean hasPlan = isPlanDue ? beginPlan() : ownPlans().findAny().isPresent();
    boolean isOverdue = System.nanoTime() - deadline > 0;
    shifts =
        shifts.stream()
            .filter(shift -> shift.changesServer() ? hasPlan : !isOverdue)
            .filter(
                shift -> {
                  Orders.Answer answer = answers.get(actor(shift));
                  return answer == null || answer.awaited().contains(shift);
                })
            .toList();
  }

  private boolean beginPlan() {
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
    return !moves.isEmpty()
        && plans.runForPlanner(
            new Plan("balance", moves, moves.stream().mapToLong(Move::bytes).sum(), List.of()));
  }

  /** Ends all moves where they are, also those of an earlier master. Blocks. */
  void stop() {
    shifts = List.of();
    ownPlans().forEach(record -> plans.cancel(record.id(), true));
  }

  private Stream<PlanRecord> ownPlans() {
    return plans.unfinished().stream().filter(Repartitioner::isThePlanners);
  }
}
