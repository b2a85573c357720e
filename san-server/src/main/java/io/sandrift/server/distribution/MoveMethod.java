package io.sandrift.server.distribution;

import io.sandrift.server.iscsi.session.SessionIdentity;
import java.util.List;
import java.util.Set;

/**
 * How a server makes an initiator log in again in order to move its session. Each type of initiator
 * gets the method that it tolerates and reconnects from fastest.
 */
enum MoveMethod {

  /**
   * The target requests a logout (asynchronous event 1, RFC 7143 clause 11.9.1): the initiator
   * finishes its commands in flight, logs out, and logs in again.
   */
  LOGOUT_REQUEST,

  /**
   * The target announces that it drops the session (event 3) and that the initiator may reconnect
   * at once, and then drops it. The initiator resends the commands that were in flight.
   */
  DROP;

  /**
   * Name prefixes of initiators that need {@link #DROP}.
   *
   * <ul>
   *   <li>FreeBSD: removes the disk for good when a logout is requested, and reconnects after a
   *       drop.
   *   <li>Linux (open-iscsi): waits the negotiated DefaultTime2Wait, 2 s, after a logout, whatever
   *       the logout's response says. After event 3 it waits the time in the event, which is 0.
   * </ul>
   */
  private static final List<String> DROPPED =
      List.of(
          "iqn.1994-09.org.freebsd",
          "iqn.1993-08.org.debian",
          "iqn.1994-05.com.redhat",
          "iqn.1996-04.de.suse",
          "iqn.1988-12.com.oracle",
          "iqn.2004-10.com.ubuntu",
          "iqn.2005-03.org.open-iscsi",
          "iqn.2016-04.com.open-iscsi");

  /**
   * The ISID prefix of open-iscsi, regardless of the host's name. ESXi uses it too, and is
   * distinguished by its name.
   */
  private static final String OPEN_ISCSI = "00023d";

  private static final String ESXI = "iqn.1998-01.com.vmware";

  /**
   * @param lostAfterLogout initiators that were asked to log out before, and didn't come back
   */
  static MoveMethod forSession(SessionIdentity session, Set<String> lostAfterLogout) {
    String name = session.initiatorName();
    boolean isLinux = session.isid().toString().startsWith(OPEN_ISCSI) && !name.startsWith(ESXI);
    return isLinux || lostAfterLogout.contains(name) || DROPPED.stream().anyMatch(name::startsWith)
        ? DROP
        : LOGOUT_REQUEST;
  }
}
