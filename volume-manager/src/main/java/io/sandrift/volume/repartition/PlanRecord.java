package io.sandrift.volume.repartition;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A repartition plan that is running or has run, with its state, as stored in ZooKeeper.
 *
 * @param id a number, counted up over the cluster's life
 * @param plan the plan; the reversed plan while it is being undone
 * @param bytesPerSecond the limit on the combined copy rate of its moves; 0 for no limit. But see
 *     {@link #hasSteadyRate}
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

  /** The note of a planner's plan whose rate has become an ordinary limit. */
  private static final String RATE_SET_BY_HAND = "an administrator has set its rate";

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

  /**
   * Whether the planner has set the rate. Each server then sends at that rate, and doesn't yield to
   * hosts. A plan that an administrator has limited or is taking back has a note, and yields again.
   */
  public boolean hasSteadyRate() {
    return bytesPerSecond > 0 && by.equals(PLANNER) && note.isEmpty();
  }

  /** Returns a copy with the rate limit that an administrator has set. */
  public PlanRecord at(long newBytesPerSecond) {
    String newNote = by.equals(PLANNER) ? RATE_SET_BY_HAND : note;
    return new PlanRecord(id, plan, state, newBytesPerSecond, by, created, ended, newNote, version);
  }

  /** Returns a copy with other moves. */
  public PlanRecord with(Plan newPlan) {
    return new PlanRecord(id, newPlan, state, bytesPerSecond, by, created, ended, note, version);
  }
}
