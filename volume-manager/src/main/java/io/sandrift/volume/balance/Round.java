package io.sandrift.volume.balance;

import io.sandrift.volume.balance.Decision.Lever;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The inputs of one run of the data planner, and the decisions that are collected during it. */
final class Round {

  /** How long a problem must last before the planner acts, and how long an action gets to show its effect. */
  static final double PATIENCE_SECONDS = 10;

  final Mode mode;
  final Survey survey;
  final Instant at;

  /** Seconds on a monotonic clock. */
  final double now;

  final List<Decision> decisions = new ArrayList<>();

  Round(Mode mode, Survey survey, Instant at, double now) {
    this.mode = mode;
    this.survey = survey;
    this.at = at;
    this.now = now;
  }

  void decide(Lever lever, String action, String reason) {
    decide(lever, action, reason, "");
  }

  void decide(Lever lever, String action, String reason, String volume) {
    decisions.add(
        new Decision(
            at, lever, action, reason, !allows(lever), volume, survey.service(volume), null));
  }

  boolean allows(Lever lever) {
    return switch (lever) {
      case AVOID, RETURN, LEAD -> mode.allows(Mode.ROLES);
      case ASIDE, MOVE, LIMIT -> mode.allows(Mode.FULL);
    };
  }
}
