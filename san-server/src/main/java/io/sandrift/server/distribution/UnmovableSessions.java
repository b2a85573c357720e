package io.sandrift.server.distribution;

import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;

/**
 * Explains why sessions stay at their server when their hosts could not log in again. A move ends a
 * session before the next login is tried, so such a host would wait for its disk indefinitely.
 */
public final class UnmovableSessions {

  private UnmovableSessions() {}

  /** Says which of these sessions can't be moved, and what to do; empty if all can. */
  public static Optional<String> among(List<SessionInfo> sessions) {
    List<SessionInfo> unmovable =
        sessions.stream().filter(session -> session.loginRefusal() != null).toList();
    return unmovable.stream()
        .findFirst()
        .map(
            first ->
                "%s at %s can't be moved; for %s on volume '%s', %s"
                    .formatted(
                        Words.counted(unmovable.size(), "session"),
                        first.server(),
                        first.client(),
                        first.volume(),
                        explanation(first.id(), String.valueOf(first.loginRefusal()))));
  }

  static String explanation(String session, String refusal) {
    return "the next login would be refused, because %s. Restore the host's access, or log it in again with its new secret, or end the session with 'sandrift session disconnect %s'"
        .formatted(refusal, session);
  }
}
