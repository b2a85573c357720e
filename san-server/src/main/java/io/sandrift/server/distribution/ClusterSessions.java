package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import java.util.List;

/**
 * The result of asking all servers for their sessions.
 *
 * @param sessions of all servers that answer, by server and volume
 * @param silent servers that don't answer, and whose sessions are therefore missing
 */
public record ClusterSessions(List<SessionInfo> sessions, List<ServerId> silent) {

  public ClusterSessions {
    sessions = List.copyOf(sessions);
    silent = List.copyOf(silent);
  }
}
