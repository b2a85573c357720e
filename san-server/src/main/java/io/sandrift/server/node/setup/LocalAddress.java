package io.sandrift.server.node.setup;

import io.netty.util.NetUtil;
import io.sandrift.volume.network.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Comparator;
import java.util.List;

/**
 * An IP address of a machine, with the length of its subnet's prefix.
 *
 * @param ip as {@link InetAddress#getHostAddress} writes it, without a scope
 */
public record LocalAddress(String ip, int prefixBits) {

  /** This machine's addresses that others could reach, in the order of its interfaces. */
  public static List<LocalAddress> all() throws IOException {
    return NetworkInterface.networkInterfaces()
        .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
        .flatMap(link -> link.getInterfaceAddresses().stream())
        .filter(
            each ->
                !each.getAddress().isLoopbackAddress() && !each.getAddress().isLinkLocalAddress())
        .map(
            each ->
                new LocalAddress(
                    each.getAddress().getHostAddress().replaceFirst("%.*", ""),
                    each.getNetworkPrefixLength()))
        .toList();
  }

  /** Looks up an address's subnet. An unknown address gets a full-length prefix (/32 or /128). */
  public static LocalAddress of(String ip, List<LocalAddress> known) {
    return known.stream()
        .filter(each -> each.ip.equals(ip))
        .findFirst()
        .orElseGet(() -> new LocalAddress(ip, bitsOf(ip)));
  }

  /**
   * Returns the known addresses that lie in a network. Those with a full-length prefix are returned
   * only if there are no others, because a floating address that the machine currently holds has
   * such a prefix.
   */
  public static List<String> within(Network network, List<LocalAddress> known) {
    List<LocalAddress> found =
        known.stream().filter(each -> network.contains(each.address())).toList();
    boolean areAllAlone = found.stream().allMatch(LocalAddress::hasFullLengthPrefix);
    return found.stream()
        .filter(each -> areAllAlone || !each.hasFullLengthPrefix())
        .map(LocalAddress::ip)
        .toList();
  }

  public Network subnet() {
    return Network.around(address(), prefixBits);
  }

  /** Whether the host is an IP address in the same subnet. */
  public boolean isInSubnetWith(String host) {
    InetAddress other = NetUtil.createInetAddressFromIpAddressString(host);
    return other != null && subnet().contains(other);
  }

  public boolean isLoopback() {
    return address().isLoopbackAddress();
  }

  public boolean hasFullLengthPrefix() {
    return prefixBits == bitsOf(ip);
  }

  private InetAddress address() {
    return NetUtil.createInetAddressFromIpAddressString(ip);
  }

  private static int bitsOf(String ip) {
    return ip.contains(":") ? 128 : 32;
  }
}
