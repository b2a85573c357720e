package io.sandrift.server.block;

/**
 * An immutable snapshot of which logins to a volume were valid at some moment, and so are not
 * fenced.
 */
public interface ValidLogins {
  /** Grows with each login and logout, so a greater value is newer. */
  long asOf();

  /** Whether this login was valid then, or came later. */
  boolean allows(String nexus, long epoch);
}
