package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.server.replication.repartition.Repartitioner.Progress;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanState;
import java.util.Map;
import java.util.Optional;

/**
 * Presents running and finished repartition plans, which move partitions of volumes between
 * servers, as entries of {@code /v1/operations}. Every server reads the plans from ZooKeeper.
 */
final class PlanOperations implements OperationSource {

  private static final String KIND = "repartition";

  private final Repartitioner repartitioner;

  PlanOperations(Repartitioner repartitioner) {
    this.repartitioner = repartitioner;
  }

  static String id(PlanRecord plan) {
    return KIND + "-" + plan.id();
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Listing list() {
    return Listing.all(repartitioner.history().stream().map(this::operation).toList());
  }

  private Operation operation(PlanRecord plan) {
    return new Operation(
        id(plan),
        plan.plan().purpose(),
        state(plan.state()),
        progress(repartitioner, plan),
        words(repartitioner, plan),
        plan.by(),
        plan.created(),
        plan.ended(),
        Map.of("plan", RepartitionResource.PLANS + "/" + plan.id()));
  }

  static OperationState state(PlanState state) {
    return switch (state) {
      case RUNNING, GOING_BACK -> OperationState.RUNNING;
      case PAUSED -> OperationState.PAUSED;
      case DONE -> OperationState.DONE;
      case CANCELLED -> OperationState.CANCELLED;
      case FAILED -> OperationState.FAILED;
    };
  }

  /** How much of a plan is done, 0 to 1. */
  static double progress(Repartitioner repartitioner, PlanRecord plan) {
    int moves = plan.plan().moves().size();
    return moves == 0
        ? 1
        : completedMoves(plan, currentProgress(repartitioner, plan)) / (double) moves;
  }

  /** How far a plan is, or how it ended. */
  static String words(Repartitioner repartitioner, PlanRecord plan) {
    Optional<Progress> progress = currentProgress(repartitioner, plan);
    String text = "plan " + plan.id() + " is " + RepartitionResource.word(plan.state());
    if (!plan.state().isOver() || plan.state() == PlanState.DONE) {
      text +=
          ": "
              + completedMoves(plan, progress)
              + " of "
              + plan.plan().moves().size()
              + " partitions have moved";
    }
    if (plan.state().isMoving()) {
      text += progress.flatMap(Progress::obstacle).map("; "::concat).orElse("");
    }
    return plan.note().isEmpty() ? text : text + "; " + plan.note();
  }

  /**
   * Computes an unfinished plan's progress from the partition maps; empty if the plan has ended.
   */
  private static Optional<Progress> currentProgress(Repartitioner repartitioner, PlanRecord plan) {
    return plan.state().isOver() ? Optional.empty() : repartitioner.progress(plan.id());
  }

  /** The number of completed moves. A cancelled or failed plan counts as having made none. */
  private static int completedMoves(PlanRecord plan, Optional<Progress> progress) {
    return plan.state() == PlanState.DONE
        ? plan.plan().moves().size()
        : progress.map(Progress::movesMade).orElse(0);
  }
}
