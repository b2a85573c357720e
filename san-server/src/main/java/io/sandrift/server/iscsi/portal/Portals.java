package io.sandrift.server.iscsi.portal;

import io.netty.util.NetUtil;
import io.sandrift.iscsi.text.TargetAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Picks the portal of a server that is in the client's network. Netmasks are unknown, so it picks
 * the portal whose address shares the longest prefix with the portal that the client reached.
 */
public final class Portals {

  /** Ranks below a host name or an address of another family. */
  private static final int OUT_OF_REACH = -1;

  private Portals() {}

  /**
   * @param portals one server's portals; the first wins a tie, or if no address is known or of the
   *     same family
   * @param reached the portal as the client addressed it
   */
  public static Optional<TargetAddress> nearest(
      List<TargetAddress> portals, TargetAddress reached) {
    TargetAddress nearest = null;
    int most = OUT_OF_REACH - 1;
    for (TargetAddress portal : portals) {
      int common =
          isLoopback(portal) && !isLoopback(reached)
              ? OUT_OF_REACH
              : commonBits(address(portal), address(reached));
      if (common > most) {
        nearest = portal;
        most = common;
      }
    }
    return Optional.ofNullable(nearest);
  }

  /**
   * The redirect address for a client of a group portal. Such clients aren't relayed, so a local
   * server's loopback address is replaced by the address at which the client reached this machine.
   */
  public static Optional<TargetAddress> fromGroup(
      List<TargetAddress> portals, TargetAddress reached) {
    return nearest(portals, reached)
        .map(
            portal ->
                isLoopback(portal) && !isLoopback(reached)
                    ? new TargetAddress(reached.host(), portal.port(), PortalGroup.COMMON)
                    : portal);
  }

  /** Whether only this machine reaches it. */
  public static boolean isLoopback(TargetAddress portal) {
    byte[] address = address(portal);
    try {
      return address != null && InetAddress.getByAddress(address).isLoopbackAddress();
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has 4 or 16 bytes", e);
    }
  }

  /** Whether both are the same port at the same address, however that is written. */
  public static boolean isSame(TargetAddress one, TargetAddress other) {
    byte[] address = address(one);
    return one.port() == other.port()
        && (one.host().equalsIgnoreCase(other.host())
            || (address != null && Arrays.equals(address, address(other))));
  }

  /** The bytes of an address; null for a name. */
  private static byte @Nullable [] address(TargetAddress portal) {
    return NetUtil.createByteArrayFromIpAddressString(portal.host());
  }

  /** How many of the first bits are the same; 0 for a name, and for another family. */
  private static int commonBits(byte @Nullable [] address, byte @Nullable [] other) {
    if (address == null || other == null || address.length != other.length) {
      return 0;
    }
    for (int i = 0; i < address.length; i++) {
      int difference = (address[i] ^ other[i]) & 0xff;
      if (difference != 0) {
        return i * 8 + Integer.numberOfLeadingZeros(difference) - 24;
      }
    }
    return address.length * 8;
  }
}
