package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.sessions.SessionTerminator;
import io.sandrift.server.distribution.ClusterSessions;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.Credentials;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.text.Words;
import java.util.List;

/**
 * Finds the sessions whose logins a changed access list would refuse. The list is checked only at
 * login, so these sessions keep reading and writing unless they are ended. Calls block.
 */
final class RevokedSessions {

  private static final String CHOICE =
      "repeat with --disconnect to end such sessions, or with --keep-sessions to let them continue"
          + " until their hosts log out (disconnect=true or keepSessions=true in a request)";

  private final AccessLists lists;
  private final Authentication usual;
  private final SessionTerminator sessions;

  /**
   * @param usual the authentication required for volumes without CHAP users of their own
   */
  RevokedSessions(AccessLists lists, Authentication usual, SessionTerminator sessions) {
    this.lists = lists;
    this.usual = usual;
    this.sessions = sessions;
  }

  /** Includes the sessions that an earlier change has revoked, and that were kept. */
  ClusterSessions find(Volume volume, AccessList before, AccessList after) {
    ClusterSessions all = sessions.sessionsOf(volume);
    return new ClusterSessions(
        all.sessions().stream()
            .filter(each -> isRevoked(volume.id(), each, before, after))
            .toList(),
        all.silent());
  }

  /**
   * @throws Problem 409 unless all servers say that the change revokes none of their sessions
   */
  void requireNone(Volume volume, AccessList before, AccessList after) {
    ClusterSessions revoked = find(volume, before, after);
    if (!revoked.sessions().isEmpty()) {
      List<String> hosts = revoked.sessions().stream().map(SessionInfo::client).distinct().toList();
      throw new Problem(
          409,
          "volume-in-use",
          "nothing was changed: volume '%s' has %s whose login would no longer be allowed, of %s; %s"
              .formatted(
                  volume.name(),
                  Words.counted(revoked.sessions().size(), "session"),
                  Words.listed(hosts),
                  CHOICE));
    }
    if (!revoked.silent().isEmpty()) {
      throw new Problem(
          409,
          "server-silent",
          "nothing was changed: no answer comes from %s, where hosts that would no longer be allowed may use volume '%s'; %s"
              .formatted(Words.listed(revoked.silent()), volume.name(), CHOICE));
    }
  }

  private boolean isRevoked(
      VolumeId volume, SessionInfo session, AccessList before, AccessList after) {
    // One without an address is just ending.
    return session
        .initiatorAddress()
        .filter(
            from ->
                !lists.admits(volume, after, session.client(), from)
                    || !lists.accepts(volume, after, credentials(volume, session, before), usual))
        .isPresent();
  }

  /** Only a session's own server knows its secret, and says whether that is still the list's. */
  private Credentials credentials(VolumeId volume, SessionInfo session, AccessList list) {
    Authentication passed =
        session.loginRefusal() == null
            ? lists.authentication(volume, list, session.client(), usual)
            : null;
    return new Credentials(
        session.client(), session.user(), passed == null ? Authentication.NOT_REQUIRED : passed);
  }
}
