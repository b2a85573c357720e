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
 * Which of a server's portals is in the network that a client came through. Nobody says where a
 * network ends, so it is the portal whose address has most of its first bits in common with the one
 * that the client has reached: of portals in several networks, that is the one in the same.
 */
public final class Portals {

  /** Less than an address of another family, or a name, has in common. */
  private static final int OUT_OF_REACH = -1;

  private Portals() {}

  /**
   * @param portals of one server; of equals the first is taken, and the first of all where no
   *     address is of the same family, or known
   * @param reached the portal that the client has connected to, as it knows it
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
   * Where a client of a group portal is sent. Nobody carries it, so a server of this machine that
   * is known by its loopback address is named as the client knows the machine.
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
