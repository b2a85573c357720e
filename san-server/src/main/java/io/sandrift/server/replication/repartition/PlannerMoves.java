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

  /** Runs the planner's moves, which it has checked itself. They give way to any other plan. */
  OptionalLong runForPlanner(Plan plan);

  /** Cancels the planner's plans, and keeps what they have moved. */
  void stopPlanner();

  PlanState stateOf(long id);

  /** The plans that aren't over, from memory. */
  List<PlanRecord> unfinished();
}
