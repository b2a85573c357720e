package io.sandrift.server.replication.repartition;

import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanState;
import java.util.List;
import java.util.OptionalLong;

/**
 * The interface through which the automatic planner starts, stops and watches its moves of replicas
 * between servers. Thread-safe.
 */
public interface PlannerMoves {

  /**
   * Runs the planner's moves, which it has checked itself. They give way to any other plan.
   *
   * @param bytesPerSecond at which each server sends, whatever hosts wait for; 0 to yield to hosts
   */
  OptionalLong runForPlanner(Plan plan, long bytesPerSecond);

  /** Runs moves that yield to hosts. */
  default OptionalLong runForPlanner(Plan plan) {
    return runForPlanner(plan, 0);
  }

  /** Cancels the planner's plans, and keeps what they have moved. */
  void stopPlanner();

  PlanState stateOf(long id);

  /** The plans that aren't over, from memory. */
  List<PlanRecord> unfinished();

  /** Plans that ran or run, the newest first. */
  List<PlanRecord> history();
}
