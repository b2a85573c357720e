package io.sandrift.volume.balance;

import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The context of one run of the data planner, which rebalances replicas automatically. It holds the
 * planner's mode, the state of the cluster and the time, tells which kinds of action the mode
 * allows, and collects the decisions that are made during the run.
 */
final class PlannerRun {

  /**
   * How long a problem must last before the planner acts, and how long an action gets to show its
   * effect.
   */
  static final double SETTLE_SECONDS = 10;

  final BalanceMode mode;
  final PlannerInput survey;
  final Instant at;

  /** Seconds on a monotonic clock. */
  final double now;

  final List<PlannerDecision> decisions = new ArrayList<>();

  PlannerRun(BalanceMode mode, PlannerInput survey, Instant at, double now) {
    this.mode = mode;
    this.survey = survey;
    this.at = at;
    this.now = now;
  }

  void decide(ActionKind lever, String action, String reason) {
    decide(lever, action, reason, "");
  }

  void decide(ActionKind lever, String action, String reason, String volume) {
    decisions.add(
        new PlannerDecision(
            at, lever, action, reason, !allows(lever), volume, survey.service(volume), null));
  }

  boolean allows(ActionKind lever) {
    return switch (lever) {
      case AVOID, RETURN, LEAD -> mode.allows(BalanceMode.ROLES);
      case ASIDE, MOVE, LIMIT -> mode.allows(BalanceMode.FULL);
    };
  }
}
