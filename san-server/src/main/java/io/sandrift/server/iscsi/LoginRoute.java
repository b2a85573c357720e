package io.sandrift.server.iscsi;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.server.net.Trace;

/**
 * The decision on where a login is served: at this server, at another server by a redirect or a
 * relay, or nowhere for now. Its trace id is for the log.
 */
public sealed interface LoginRoute {

  Trace trace();

  /**
   * This server serves the login.
   *
   * @param sessionId the session's id; an earlier session's id if the login continues that session
   *     under another ISID
   */
  record Here(String sessionId, Trace trace) implements LoginRoute {}

  /** The login gets a temporary redirect. */
  record Redirect(TargetAddress address, Trace trace) implements LoginRoute {}

  /**
   * This server relays the connection to another server.
   *
   * @param ended run once the initiator's connection has ended, on any thread
   */
  record Relay(TargetAddress address, Runnable ended, Trace trace) implements LoginRoute {}

  /** The login can't be served now; the initiator may try again. */
  record Unavailable(String reason) implements LoginRoute {

    @Override
    public Trace trace() {
      return Trace.NONE;
    }
  }
}
