package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.portal.PortalGroup;

/**
 * One iSCSI target: what an initiator logs in to.
 *
 * @param name its iSCSI name, in lower case, such as {@code iqn.2026-11.io.sandrift:demo}
 * @param alias what a person would call it
 * @param service the volume's type of service; decides by which policy clients are distributed
 * @param authentication what an initiator has to prove
 * @param opening lets a nexus begin
 * @param multipath whether hosts reach it at several servers at once, and choose among these paths
 *     themselves
 */
public record Target(
    String name,
    String alias,
    String service,
    Authentication authentication,
    NexusOpener opening,
    boolean multipath) {

  /** One that each host reaches by one path. */
  public Target(
      String name,
      String alias,
      String service,
      Authentication authentication,
      NexusOpener opening) {
    this(name, alias, service, authentication, opening, false);
  }

  /**
   * The tag of its portal group at a server.
   *
   * @param own that server's own
   */
  public int portalGroup(int own) {
    return multipath ? own : PortalGroup.COMMON;
  }

  /** The name of its port at a server, by which sessions are told apart; see above. */
  public String port(int own) {
    return multipath ? "%s,t,0x%04x".formatted(name, own) : name;
  }
}
