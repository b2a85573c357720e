package io.sandrift.server.iscsi.login;

/**
 * The interface through which a login looks up its target: whether it exists, which server serves
 * it, and which authentication it requires.
 */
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
