package io.sandrift.server.block;

/** The logins to a volume that were valid at some moment. Immutable. */
public interface ValidLogins {
  /** Grows with each login and logout: of two the greater is the later. */
  long asOf();

  /** Whether this login was valid then, or came later. */
  boolean allows(String nexus, long epoch);
}
