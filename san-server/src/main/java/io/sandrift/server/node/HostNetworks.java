package io.sandrift.server.node;

import io.netty.util.NetUtil;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.portal.Portals;
import io.sandrift.server.net.path.PathWatch;
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Works out from this machine's subnets which iSCSI portal addresses hosts can reach, and so which
 * ones to advertise. It knows nothing about routes, and so never declares a routed network
 * unreachable. Does no I/O once it is created.
 *
 * @param own this machine's addresses
 * @param peerHost the address at which the other servers reach this one
 * @param groupHosts the addresses of the group portals
 */
record HostNetworks(List<LocalAddress> own, String peerHost, List<String> groupHosts) {

  static HostNetworks of(NodeSettings settings) throws SetupException {

    try {
      return new HostNetworks(
          LocalAddress.all(),
          settings
              .get(ServerSettings.PEER_ADVERTISED_ADDRESS)
              .orElse(settings.get(ServerSettings.PEER_ADDRESS))
              .host(),
          settings.get(ServerSettings.PORTALS_GROUP).stream().map(HostPort::host).toList());
    } catch (IOException e) {
      throw new SetupException("this machine's addresses can't be read: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the addresses to advertise for a portal. A wildcard address is replaced by this
   * machine's addresses in the subnets of the group portals, or else by its peer address, or else
   * by its first IPv4 and IPv6 addresses.
   */
  List<HostPort> advertisedAddresses(HostPort portal) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(portal.host());
    if (address == null || !address.isAnyLocalAddress()) {
      return List.of(portal);
    }
    List<LocalAddress> usable =
        own.stream()
            .filter(each -> portal.host().contains(":") || !each.ip().contains(":"))
            .sorted(Comparator.comparing(LocalAddress::hasFullLengthPrefix))
            .toList();
    List<String> hosts =
        groupHosts.stream()
            .flatMap(
                group ->
                    first(
                        usable, each -> !each.hasFullLengthPrefix() && each.isInSubnetWith(group)))
            .distinct()
            .toList();
    if (hosts.isEmpty()
        && (peerHost.equals("localhost")
            || Portals.isLoopback(new TargetAddress(peerHost, portal.port())))) {
      hosts =
          Stream.of(".", ":")
              .flatMap(family -> first(usable, each -> each.ip().contains(family)))
              .toList();
    }
    return (hosts.isEmpty() ? List.of(peerHost) : hosts)
        .stream().map(host -> new HostPort(host, portal.port())).toList();
  }

  private static Stream<String> first(List<LocalAddress> addresses, Predicate<LocalAddress> fits) {
    return addresses.stream().filter(fits).limit(1).map(LocalAddress::ip);
  }

  /**
   * Whether all those portals are in the servers' subnet, and the host has come through another.
   */
  boolean areOutOfReach(List<String> portals, String reached) {
    return !isAmongServers(reached)
        && own.stream()
            .anyMatch(each -> !each.hasFullLengthPrefix() && each.isInSubnetWith(reached))
        && hostsOf(portals).stream().allMatch(this::isAmongServers);
  }

  /** The same for hosts that come through any group portal. */
  boolean areOutOfReach(List<String> portals) {
    return areOutOfReachOfAll(portals, groupHosts);
  }

  /**
   * Warns of servers that have no portal in the hosts' network. That is the network of the group
   * portals or, if there are none, of the other servers' portals.
   */
  Optional<String> warning(List<Member> members) {
    List<List<String>> entrances =
        groupHosts.isEmpty()
            ? members.stream()
                .map(each -> hostsOf(each.portals()))
                .filter(hosts -> hosts.stream().noneMatch(this::isAmongServers))
                .toList()
            : List.of(groupHosts);
    List<ServerId> misplaced =
        members.stream()
            .filter(
                each ->
                    entrances.stream().anyMatch(hosts -> areOutOfReachOfAll(each.portals(), hosts)))
            .map(Member::id)
            .toList();
    return misplaced.isEmpty() || misplaced.size() == members.size()
        ? Optional.empty()
        : Optional.of(
            "the portal of %s is in the servers' network, not the hosts'; run 'sandrift cluster address --host-address' there, or set portals"
                .formatted(Words.listed(misplaced)));
  }

  /**
   * Returns the addresses at which to ping another server. Its portals are left out if its peer
   * address is loopback.
   */
  PathWatch.Addresses addressesOf(Member server, UnaryOperator<String> addressOf) {
    String peer = addressOf.apply(HostPort.parse(server.peer()).host());
    boolean isHere =
        peer.equals("localhost")
            || Portals.isLoopback(new TargetAddress(peer, MachineSettings.PEER_PORT));
    return new PathWatch.Addresses(
        canonical(peer),
        hostsOf(server.portals()).stream()
            .map(addressOf)
            .filter(host -> !isHere && own.stream().anyMatch(each -> each.isInSubnetWith(host)))
            .map(HostNetworks::canonical)
            .toList());
  }

  boolean isGroupPortal(String host) {
    return groupHosts.stream().map(HostNetworks::canonical).anyMatch(host::equals);
  }

  /** The server on a host's own machine, if there is just one. */
  static Optional<ServerId> serverAt(String host, List<Member> members) {
    List<ServerId> found =
        members.stream()
            .filter(
                each ->
                    Stream.concat(each.portals().stream(), Stream.of(each.peer()))
                        .anyMatch(
                            address -> canonical(HostPort.parse(address).host()).equals(host)))
            .map(Member::id)
            .toList();
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }

  /** An IP address as Java writes it; a name stays as it is. */
  private static String canonical(String host) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address == null ? host : address.getHostAddress();
  }

  private boolean areOutOfReachOfAll(List<String> portals, List<String> reached) {
    return !reached.isEmpty() && reached.stream().allMatch(each -> areOutOfReach(portals, each));
  }

  private boolean isAmongServers(String host) {
    return own.stream()
        .anyMatch(each -> each.isInSubnetWith(peerHost) && each.isInSubnetWith(host));
  }

  private static List<String> hostsOf(List<String> portals) {
    return portals.stream().map(each -> HostPort.parse(each).host()).toList();
  }
}
