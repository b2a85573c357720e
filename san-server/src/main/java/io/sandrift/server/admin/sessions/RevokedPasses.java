package io.sandrift.server.admin.sessions;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.iscsi.access.AccessLists;
import java.util.List;

/**
 * Closes this server's sessions of exports and imports whose admin token has ended. Each server
 * does that for itself, so it also works at one that was away when the token was revoked.
 */
public record RevokedPasses(ServerId self, Distribution distribution, AccessLists lists) {

  /** Doesn't block. */
  public void closeSessions() {
    var unused =
        distribution
            .lists()
            .listAt(self)
            .thenCompose(
                sessions -> {
                  List<SessionInfo> revoked =
                      sessions.stream().filter(each -> lists.isRevokedPass(each.client())).toList();
                  return distribution.end(
                      revoked, "the token that has asked for its pass has ended");
                });
  }
}
