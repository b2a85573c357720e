package io.sandrift.volume.repartition;

/** The result of making a repartition plan: either the plan, or the reason why none is possible. */
public sealed interface PlanResult {

  /** A plan was made. It has no moves if nothing needs to change. */
  record Planned(Plan plan) implements PlanResult {}

  /**
   * No plan is possible.
   *
   * @param reason explains why, with the numbers, and says what to do
   */
  record Refused(String reason) implements PlanResult {}
}
