package io.sandrift.volume.repartition;

/**
 * The states of a repartition plan.
 *
 * <pre>
 *   RUNNING ◀──▶ PAUSED          a move that can't be made ──▶ FAILED
 *      │            │
 *      ├── cancel ──┴──▶ GOING_BACK ──▶ CANCELLED
 *      └──▶ DONE
 * </pre>
 */
public enum PlanState {
  /** The plan's moves are being made. */
  RUNNING,
  /** No move is started, and the move in progress has been aborted. */
  PAUSED,
  /** The plan was cancelled, and its finished moves are being undone. */
  GOING_BACK,
  /** All moves are made. */
  DONE,
  /** The plan was cancelled, and no move is running. */
  CANCELLED,
  /** A move could not be made in any of many attempts; the record's note says why. */
  FAILED;

  /** Whether nothing more will happen. */
  public boolean isOver() {
    return this == DONE || this == CANCELLED || this == FAILED;
  }

  /** Whether moves are being made. */
  public boolean isMoving() {
    return this == RUNNING || this == GOING_BACK;
  }
}
