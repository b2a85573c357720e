package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.partition.PartitionState;

/**
 * Decides whether the replicas on a disk stay, move to other disks, or are released, for example to
 * be rebuilt. The decision depends on the disk's health and on whether it is being drained, and
 * {@link DiskMover} carries it out. {@code DiskBalance} chooses where replicas go, and {@code
 * LocationChoice} what may be erased. It has no state and does no I/O.
 */
public final class MovePolicy {
  /** What a disk's copies are to do. It follows from the disk's use and health alone. */
  public enum State {
    /** They stay, unless the disk fills. */
    SERVING,
    /** They stay, but one that returns to this server must not find its old location here. */
    SLOW,
    /** They move to the other disks. */
    DRAINING,
    /** They wait for a disk that doesn't work. */
    AWAITED,
    /** They are rebuilt, as far as other servers have them and there is space. */
    DEAD,
    /** They are rebuilt, since the disk is never opened again. */
    GIVEN_UP
  }

  /** A disk is overdue once it hasn't worked for longer than it is waited for. */
  public enum Health {
    WELL,
    SLOW,
    OUT,
    OVERDUE
  }

  /** What the mover does in a disk's time slice. */
  public enum Duty {
    WAIT,
    /** Takes the {@link Step} of each copy, one lineage after the other. */
    PASS,
    SHED,
    SHED_IF_FULL
  }

  /**
   * What becomes of a copy. A released one loses its location, and its data are orphaned from then
   * on.
   */
  public enum Step {
    KEEP,
    MOVE,
    RELEASE
  }

  private MovePolicy() {}

  /** During maintenance, a disk that doesn't work is awaited without a limit. */
  public static State state(DiskList.Use use, Health health, boolean isInMaintenance) {
    if (use.isGivenUp()) {
      return State.GIVEN_UP;
    }
    return switch (health) {
      case WELL -> use == DiskList.Use.ACTIVE ? State.SERVING : State.DRAINING;
      case SLOW -> use == DiskList.Use.ACTIVE ? State.SLOW : State.DRAINING;
      case OUT -> State.AWAITED;
      case OVERDUE -> isInMaintenance ? State.AWAITED : State.DEAD;
    };
  }

  /**
   * @param mode in {@code full} the planner evens the disks out, and the mover relieves only full
   *     ones
   * @param isBackingOff whether the work for this disk has lately failed, or found nothing to do
   */
  public static Duty duty(State state, BalanceMode mode, boolean isBackingOff, boolean isInPass) {
    if (state == State.AWAITED || (isBackingOff && !isInPass)) {
      return Duty.WAIT;
    }
    Duty shed = mode == BalanceMode.FULL ? Duty.SHED_IF_FULL : Duty.SHED;
    return state == State.SERVING ? shed : Duty.PASS;
  }

  /** A copy that is in sync is never released. */
  public static Step step(State state, PartitionState entry, ServerId self) {
    boolean isPlacedHere = entry.replicas().contains(self);
    return switch (state) {
      case SERVING, SLOW -> isPlacedHere ? Step.KEEP : Step.RELEASE;
      case DRAINING -> isPlacedHere ? Step.MOVE : Step.RELEASE;
      case AWAITED -> Step.KEEP;
      case DEAD, GIVEN_UP -> entry.inSync().contains(self) ? Step.KEEP : Step.RELEASE;
    };
  }

  /** Whether a replica that has moved is back in its in-sync set, or has none to return to. */
  static boolean hasRejoined(PartitionState before, PartitionState now, ServerId self) {
    return before.inSync().size() == 1
        || !before.inSync().contains(self)
        || !now.replicas().contains(self)
        || (now.epoch() > before.epoch() && now.inSync().contains(self));
  }
}
