package io.sandrift.volume.repartition;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A repartition plan that is running or has run, with its state, as stored in ZooKeeper.
 *
 * @param id a number, counted up over the cluster's life
 * @param plan the plan; the reversed plan while it is being undone
 * @param bytesPerSecond the limit on the combined copy rate of its moves; 0 for no limit
 * @param by the user who started it
 * @param ended when it ended; null before
 * @param note describes the failure or the outcome in words; may be empty
 * @param version in ZooKeeper
 */
public record PlanRecord(
    long id,
    Plan plan,
    PlanState state,
    long bytesPerSecond,
    String by,
    Instant created,
    @Nullable Instant ended,
    String note,
    int version) {

  /** Who runs the data planner's plans. No user can have this name. */
  public static final String PLANNER = "the planner";

  public PlanRecord {
    Objects.requireNonNull(plan, "plan");
    Objects.requireNonNull(state, "state");
    if (bytesPerSecond < 0) {
      throw new IllegalArgumentException("a rate of " + bytesPerSecond + " is less than 0");
    }
  }

  /**
   * Returns a copy in another state. If that state is final, {@code now} is the time of the end.
   */
  public PlanRecord as(PlanState next, Instant now, String newNote) {
    return new PlanRecord(
        id, plan, next, bytesPerSecond, by, created, next.isOver() ? now : null, newNote, version);
  }

  /** Returns a copy with another rate. */
  public PlanRecord at(long newBytesPerSecond) {
    return new PlanRecord(id, plan, state, newBytesPerSecond, by, created, ended, note, version);
  }

  /** Returns a copy with other moves. */
  public PlanRecord with(Plan newPlan) {
    return new PlanRecord(id, newPlan, state, bytesPerSecond, by, created, ended, note, version);
  }
}
