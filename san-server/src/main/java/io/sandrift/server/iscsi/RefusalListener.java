package io.sandrift.server.iscsi;

import java.net.InetAddress;

/** A callback for refused logins. Called on their event loops; must not block. */
@FunctionalInterface
public interface RefusalListener {
  /**
   * @param initiator empty if the request had no valid name
   * @param target likewise, and for discovery
   */
  void refused(InetAddress client, String initiator, String target, String reason);
}
