package io.sandrift.server.iscsi;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.portal.Portals;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the portals on which this server listens, and works out which addresses to advertise to an
 * initiator for them. Safe for all threads.
 */
final class OpenPortals {

  /**
   * One listening portal.
   *
   * @param known the address by which other servers know the portal
   * @param isForwarded whether initiators reach it only at that address, not at the listening
   *     address
   */
  private record Portal(TargetAddress known, boolean isForwarded) {}

  private final Map<SocketAddress, Portal> portals = new ConcurrentHashMap<>();

  /** Every group portal that this server has held, by local address. */
  private final Map<SocketAddress, Portal> groups = new ConcurrentHashMap<>();

  /**
   * Registers a portal.
   *
   * @param listening its socket's address
   * @param configured the configured address, which may be a host name
   * @param advertised the address that initiators use behind port forwarding or a load balancer;
   *     null if they connect directly
   */
  void opened(
      InetSocketAddress listening,
      InetSocketAddress configured,
      @Nullable TargetAddress advertised) {
    TargetAddress plain =
        new TargetAddress(configured.getHostString(), listening.getPort(), PortalGroup.COMMON);
    portals.put(listening, new Portal(advertised == null ? plain : advertised, advertised != null));
  }

  /** Enters a group portal; see {@link #opened}. */
  void openedForGroup(InetSocketAddress address, @Nullable TargetAddress advertised) {
    TargetAddress plain =
        new TargetAddress(address.getHostString(), address.getPort(), PortalGroup.COMMON);
    groups.put(address, new Portal(advertised == null ? plain : advertised, advertised != null));
  }

  /** Whether a connection with this address here came through a group portal. */
  boolean isGroup(InetSocketAddress local) {
    return group(local) != null;
  }

  /** Whether one of this server's own portals has that port on all interfaces. */
  boolean listensEverywhereAt(int port) {
    return portals.keySet().stream().anyMatch(address -> isWildcard(address, port));
  }

  private @Nullable Portal group(InetSocketAddress local) {
    if (groups.isEmpty()) {
      return null;
    }
    return groups.entrySet().stream()
        .filter(
            group -> group.getKey().equals(local) || isWildcard(group.getKey(), local.getPort()))
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }

  private static boolean isWildcard(SocketAddress listening, int port) {
    return listening instanceof InetSocketAddress address
        && address.getPort() == port
        && address.getAddress().isAnyLocalAddress();
  }

  /**
   * The portal that a connection came through, as its initiator knows it.
   *
   * @param listening the address of the socket that took it in
   * @param local the connection's own address here
   */
  TargetAddress reached(SocketAddress listening, InetSocketAddress local) {
    Portal portal = isGroup(local) ? group(local) : portals.get(listening);
    return portal != null && portal.isForwarded()
        ? portal.known()
        : new TargetAddress(
            local.getAddress().getHostAddress(), local.getPort(), PortalGroup.COMMON);
  }

  /**
   * Lists each path to a multipath target once. The portal that the initiator reached comes first,
   * under the name that it used, since a host takes two names of one portal for two paths. Group
   * portals are left out.
   *
   * @param group this server's own portal group
   * @param everywhere the portals of all servers
   */
  List<TargetAddress> paths(
      SocketAddress listening, InetSocketAddress local, int group, List<TargetAddress> everywhere) {
    TargetAddress reached = reached(listening, local);
    Portal portal = portals.get(listening);
    TargetAddress known = portal == null ? reached : portal.known();
    boolean isLocal = Portals.isLoopback(reached);
    if (isGroup(local)) {
      return everywhere.stream().filter(path -> isLocal || !Portals.isLoopback(path)).toList();
    }
    Set<TargetAddress> all = new LinkedHashSet<>();
    all.add(new TargetAddress(reached.host(), reached.port(), group));
    everywhere.stream()
        .filter(path -> isLocal || !Portals.isLoopback(path))
        .filter(path -> !Portals.isSame(path, reached) && !Portals.isSame(path, known))
        .forEach(all::add);
    return List.copyOf(all);
  }
}
