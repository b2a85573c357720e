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

/** The portals that this server listens at, by what others know them as. Safe for all threads. */
final class OpenPortals {

  /**
   * One of them.
   *
   * @param known how the other servers name it
   * @param isForwarded whether initiators reach it there alone, and not where it listens
   */
  private record Portal(TargetAddress known, boolean isForwarded) {}

  private final Map<SocketAddress, Portal> portals = new ConcurrentHashMap<>();

  /** The group portals that it has ever held, by where their connections arrive. */
  private final Map<SocketAddress, Portal> groups = new ConcurrentHashMap<>();

  /**
   * Enters one.
   *
   * @param listening its socket's address
   * @param configured what it was asked to listen at, perhaps by a name
   * @param advertised where initiators reach it, from behind whatever forwards or balances
   *     connections; null where they reach it as it is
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
   * Every path to a target that hosts reach by several, each once: the portal that was reached
   * first, as it was reached, since two names of one portal would be two paths to a host. A group
   * portal is no path.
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
