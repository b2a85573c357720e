package io.sandrift.server.iscsi.login;

import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.TargetAddress;
import java.util.concurrent.CompletableFuture;

/** The result of looking up a login's target. */
public sealed interface TargetLookup {

  /**
   * This server serves the login.
   *
   * @param portalGroupTag of the portal that the connection came in through, 0 to 65535; not used
   *     for discovery
   * @param targetAlias a name for people, or empty
   * @param authentication the authentication required of the initiator
   */
  record Found(int portalGroupTag, String targetAlias, Authentication authentication)
      implements TargetLookup {

    public Found {
      if (portalGroupTag < 0 || portalGroupTag > 65535) {
        throw new IllegalArgumentException(
            "a portal group tag is " + portalGroupTag + ", expected 0 to 65535");
      }
    }
  }

  /**
   * The login is redirected to another portal. This happens before authentication, as initiators
   * expect, and reveals only an address.
   *
   * @param permanently whether the initiator should forget this address; a move for load balancing
   *     is temporary
   */
  record Moved(TargetAddress address, boolean permanently) implements TargetLookup {}

  /**
   * This server relays the connection to another portal, for initiators or networks that can't
   * follow a redirect. Occurs only as the answer of an {@link Undecided}, as it ends the login at
   * this server.
   *
   * @param ended run once the initiator's connection has ended
   */
  record Relayed(TargetAddress address, Runnable ended) implements TargetLookup {}

  /**
   * Other servers are being asked. The answer comes within a bounded time, and is neither a failure
   * nor another {@code Undecided}.
   */
  record Undecided(CompletableFuture<TargetLookup> decision) implements TargetLookup {}

  /**
   * The login is refused, permanently or for now.
   *
   * @param status a failure
   * @param reason for the log
   */
  record Refused(LoginStatus status, String reason) implements TargetLookup {

    public Refused {
      if (status == LoginStatus.SUCCESS || status.isRedirection()) {
        throw new IllegalArgumentException(status + " refuses nothing");
      }
    }
  }

  /** There is no such target. */
  static Refused notFound() {
    return new Refused(LoginStatus.NOT_FOUND, "there is no such target here");
  }

  /** The target is there, but not for this initiator. */
  static Refused forbidden() {
    return new Refused(LoginStatus.AUTHORIZATION_FAILURE, "the initiator may not use this target");
  }

  /** The target can't be served now; the initiator may try again. */
  static Refused unavailable(String reason) {
    return new Refused(LoginStatus.SERVICE_UNAVAILABLE, reason);
  }
}
