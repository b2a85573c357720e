package io.sandrift.server.replication.protocol;

import io.sandrift.server.replication.protocol.Replica.Role;

/**
 * A {@link Replica}'s current role, with the data that exist only in that role. A replica holds one
 * such value, so it can't have the data of two roles.
 */
sealed interface RoleState {

  /** The role's name in the transition table and in logs. */
  Role role();

  /** A replica that neither follows nor leads. */
  enum Idle implements RoleState {
    /** It has just started, or waits for a primary. */
    WAITING,
    /** It has met a bug, and takes no role until it is closed and opened again. */
    OUT_OF_SERVICE,
    CLOSED;

    @Override
    public Role role() {
      return Role.OUT;
    }
  }

  record Following(FollowedPrimary primary) implements RoleState {
    @Override
    public Role role() {
      return Role.FOLLOWING;
    }
  }

  record TakingOver(Takeover takeover) implements RoleState {
    @Override
    public Role role() {
      return Role.TAKING_OVER;
    }
  }

  record Leading(PrimaryRole primary) implements RoleState {
    @Override
    public Role role() {
      return Role.LEADING;
    }
  }
}
