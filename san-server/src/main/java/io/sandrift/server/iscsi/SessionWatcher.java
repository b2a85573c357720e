package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.session.Session;

/** Is notified of sessions other than discovery, on their event loops. Must not block. */
public interface SessionWatcher {

  /** Called before the session's first command. */
  default void began(Session session) {}

  /** Called when none of its I/O is under way any more. */
  default void ended(Session session) {}
}
