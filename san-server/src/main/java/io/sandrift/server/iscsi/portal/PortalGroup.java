package io.sandrift.server.iscsi.portal;

import io.sandrift.load.membership.ServerId;

/**
 * Portal group tags (RFC 7143 clause 4.4.4). A single-path target has the same tag at all servers,
 * so initiators see one disk at one address. A multipath target has a different tag at each server,
 * so a host may log in to all of them, even with the same ISID.
 */
public final class PortalGroup {

  /** The tag of every single-path target. */
  public static final int COMMON = 1;

  private static final int FIRST = 2;
  private static final int LAST = 65535;

  private PortalGroup() {}

  /** A server's own tag, derived from its id. Servers with numbered ids get different tags. */
  public static int of(ServerId server) {
    return FIRST + Math.floorMod(server.value().hashCode(), LAST - FIRST + 1);
  }
}
