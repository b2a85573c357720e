package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.portal.PortalGroup;

/**
 * Describes one iSCSI target that this server presents to initiators: its name, the authentication
 * that it requires, and how a login is connected to its volume.
 *
 * @param name its iSCSI name, in lower case, such as {@code iqn.2026-11.io.sandrift:demo}
 * @param alias a name for people
 * @param service the volume's service class, which selects the policy for distributing clients
 * @param authentication the authentication required of initiators
 * @param opening connects a new login (an I_T nexus) to the volume
 * @param multipath whether hosts connect to several servers at once, and choose among these paths
 *     themselves
 */
public record Target(
    String name,
    String alias,
    String service,
    Authentication authentication,
    NexusOpener opening,
    boolean multipath) {

  /**
   * The target's portal group tag at a server.
   *
   * @param own that server's own tag
   */
  public int portalGroup(int own) {
    return multipath ? own : PortalGroup.COMMON;
  }

  /** The name of its port at a server, by which sessions are told apart; see above. */
  public String port(int own) {
    return multipath ? "%s,t,0x%04x".formatted(name, own) : name;
  }
}
