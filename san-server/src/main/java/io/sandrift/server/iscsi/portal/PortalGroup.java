package io.sandrift.server.iscsi.portal;

import io.sandrift.load.membership.ServerId;

/**
 * Portal group tags (RFC 7143 clause 4.4.4). A target that initiators see as one disk at one
 * address has the same tag at all servers. One that hosts reach by several paths at once has
 * another tag at each, as each server's portals are a group of their own: so a host may log in to
 * all of them, with the same ISID too.
 */
public final class PortalGroup {

  /** Of every target that isn't reached by several paths at once. */
  public static final int COMMON = 1;

  private static final int FIRST = 2;
  private static final int LAST = 65535;

  private PortalGroup() {}

  /** A server's own, which follows from its id: servers with numbered ids have different ones. */
  public static int of(ServerId server) {
    return FIRST + Math.floorMod(server.value().hashCode(), LAST - FIRST + 1);
  }
}
