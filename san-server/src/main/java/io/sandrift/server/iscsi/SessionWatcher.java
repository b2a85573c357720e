package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.session.Session;

/**
 * A callback for the start and the end of normal (not discovery) sessions. Called on their event
 * loops; must not block.
 */
public interface SessionWatcher {

  /** Called before the session's first command. */
  default void began(Session session) {}

  /** Called when none of its I/O is in flight any more. */
  default void ended(Session session) {}
}
