package io.sandrift.server.admin.sessions;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.ValidTokens;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.iscsi.access.AccessLists;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Closes this server's sessions of exports and imports whose admin token was revoked or has
 * expired. Each server does that for itself, so it also works at one that was away when the token
 * was revoked.
 */
public final class RevokedPasses {

  /** Nothing reports that a token has expired, so that is polled. */
  private static final Duration EXPIRY_CHECK_INTERVAL = Duration.ofSeconds(5);

  private final ServerId self;
  private final Distribution distribution;
  private final AccessLists lists;
  private final ValidTokens tokens;

  /** The tokens that were valid before the last complete check of the sessions. */
  private volatile Set<String> checked = Set.of();

  public RevokedPasses(
      ServerId self, Distribution distribution, AccessLists lists, ValidTokens tokens) {
    this.self = self;
    this.distribution = distribution;
    this.lists = lists;
    this.tokens = tokens;
  }

  /** Watches the tokens from now on. */
  public void start(Worker thread) {
    tokens.onChange(this::closeSessions);
    thread.every(
        EXPIRY_CHECK_INTERVAL,
        () -> {
          if (!tokens.hashes().equals(checked)) {
            closeSessions();
          }
        });
  }

  /** Doesn't block. */
  private void closeSessions() {
    Set<String> valid = tokens.hashes();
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
                })
            .thenRun(() -> checked = valid);
  }
}
