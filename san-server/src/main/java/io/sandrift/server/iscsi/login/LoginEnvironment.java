package io.sandrift.server.iscsi.login;

/** What the login phase asks the rest of the server. */
public interface LoginEnvironment {

  /**
   * Decides which server serves this login, and which authentication it needs. Answering {@link
   * TargetLookup.Moved} redirects the initiator to another server.
   *
   * <p>Called once per login, on the connection's event loop, before authentication: it must not
   * block or grant the initiator anything. If the decision needs other servers, the answer is
   * {@link TargetLookup.Undecided}.
   */
  TargetLookup lookup(LoginQuery query);
}
