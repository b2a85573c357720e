package io.sandrift.server.block;

/** The logins to a volume that were valid at some moment. Immutable. */
public interface ValidLogins {
  /** Grows with each login and logout, so a greater value is newer. */
  long asOf();

  /** Whether this login was valid then, or came later. */
  boolean allows(String nexus, long epoch);
}
