package io.sandrift.server.iscsi;

import java.net.InetAddress;

/** Is notified of refused logins, on their event loops. Must not block. */
@FunctionalInterface
public interface RefusalListener {
  /**
   * @param initiator empty if the request had no valid name
   * @param target likewise, and for discovery
   */
  void refused(InetAddress client, String initiator, String target, String reason);
}
