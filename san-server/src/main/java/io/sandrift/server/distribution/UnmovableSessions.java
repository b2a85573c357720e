package io.sandrift.server.distribution;

import io.sandrift.server.iscsi.session.Session;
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
        sessions.stream().filter(session -> session.drainObstacle() != null).toList();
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
                        explanation(first.id(), String.valueOf(first.drainObstacle()))));
  }

  /**
   * Why a drain has to leave a session of this server; empty if it can move, or is about to end.
   */
  static Optional<String> drainObstacle(
      ServedSessions.Served served, DistributionEnvironment environment) {
    Session session = served.session();
    if (environment.isBeingEnded(session.identity())) {
      return Optional.empty();
    }
    OtherLogins others = environment.loginsElsewhere(session.identity());
    // A path has no destination: it is closed, and any server may get its next login.
    return session
        .loginRefusal()
        .or(
            () ->
                served.target().multipath()
                    ? others.refusalByAny()
                    : others.refusalByAll(environment.othersAmong(environment.members())));
  }

  static String explanation(String session, String refusal) {
    return "the next login would be refused, because %s. Restore the host's access, or log it in again with its new secret, or end the session with 'sandrift session disconnect %s'"
        .formatted(refusal, session);
  }
}
