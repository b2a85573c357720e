package io.sandrift.server.node;

import io.netty.util.NetUtil;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.TargetServer;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.portal.group.FloatingAddress;
import io.sandrift.server.iscsi.portal.group.GroupPortal;
import io.sandrift.server.iscsi.portal.group.HookedAddress;
import io.sandrift.server.iscsi.portal.group.LeasedAddress;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up the cluster's floating addresses on this server: the group portals, at which hosts log
 * in, and the shared admin addresses. It validates their settings, and joins the elections of the
 * servers that hold them.
 *
 * <p>Started by the node's thread; may be queried on any thread.
 */
final class GroupPortals {

  private static final Logger LOG = LoggerFactory.getLogger(GroupPortals.class);

  /**
   * One validated group portal.
   *
   * @param forwardedTo the local address at which its connections arrive, if not the portal itself
   */
  private record ConfiguredAddress(
      HostPort portal, FloatingAddress address, @Nullable HostPort forwardedTo) {}

  private final List<ConfiguredAddress> configuredPortals = new ArrayList<>();

  /** The shared admin addresses that have an election of their own. */
  private final List<ConfiguredAddress> standaloneAdminAddresses = new ArrayList<>();

  /**
   * The shared admin addresses that have the IP address of a group portal, and move with it. The
   * key is that portal.
   */
  private final Map<HostPort, HostPort> adminAddressByPortal = new HashMap<>();

  private final List<GroupPortal> elected = new CopyOnWriteArrayList<>();

  /**
   * @param mustHoldAdmin false to leave to the other servers an admin address that this one can't
   *     hold
   * @throws SetupException if this server couldn't hold one of them
   */
  GroupPortals(NodeSettings settings, boolean mustHoldAdmin) throws SetupException {
    List<HostPort> portals = settings.get(ServerSettings.PORTALS_GROUP);
    List<HostPort> forwarded = settings.get(ServerSettings.PORTALS_GROUP_LISTEN);
    if (!forwarded.isEmpty() && forwarded.size() != portals.size()) {
      throw new SetupException(
          "portals.group-listen names "
              + forwarded.size()
              + " addresses for "
              + portals.size()
              + " in portals.group; give one for each, in the same order");
    }
    for (int i = 0; i < portals.size(); i++) {
      HostPort portal = portals.get(i);
      try {
        configuredPortals.add(
            new ConfiguredAddress(
                portal,
                address(
                    settings,
                    portal,
                    !forwarded.isEmpty(),
                    settings.get(ServerSettings.PORTALS_GROUP_INTERFACE)),
                forwarded.isEmpty() ? null : forwarded.get(i)));
      } catch (IOException e) {
        throw refusal(portal, e);
      }
    }
    for (HostPort admin : settings.get(ServerSettings.ADMIN_GROUP)) {
      try {
        addAdmin(settings, admin);
      } catch (IOException e) {
        if (mustHoldAdmin) {
          throw new SetupException("admin.group " + admin + ": " + e.getMessage(), e);
        }
        LOG.warn("This server leaves admin.group {} to the others: {}", admin, e.getMessage());
      }
    }
  }

  private void addAdmin(NodeSettings settings, HostPort admin) throws IOException {
    for (ConfiguredAddress one : configuredPortals) {
      if (one.portal().resolve().getAddress().equals(admin.resolve().getAddress())) {
        if (one.forwardedTo() != null) {
          throw new IOException("that address is forwarded; forward this port to admin.address");
        }
        adminAddressByPortal.put(one.portal(), admin);
        return;
      }
    }
    standaloneAdminAddresses.add(
        new ConfiguredAddress(admin, address(settings, admin, false, ""), null));
  }

  /** Joins the elections for the portals. This server must be able to redirect logins by now. */
  void start(
      StorageStage storage,
      ClusterStage cluster,
      AdminStage admin,
      BooleanSupplier isCutOff,
      CloseableStack parts)
      throws SetupException {
    for (ConfiguredAddress one :
        Stream.concat(configuredPortals.stream(), standaloneAdminAddresses.stream()).toList()) {
      try {
        start(one, storage, cluster, admin, isCutOff, parts);
      } catch (IOException e) {
        throw refusal(one.portal(), e);
      }
    }
  }

  /** The group portals that a server holds, as {@code host:port}. */
  List<String> heldBy(ServerId server) {
    return elected.stream()
        .filter(portal -> portal.holder().equals(Optional.of(server)))
        .map(GroupPortal::name)
        .toList();
  }

  private void start(
      ConfiguredAddress one,
      StorageStage storage,
      ClusterStage cluster,
      AdminStage admin,
      BooleanSupplier isCutOff,
      CloseableStack parts)
      throws IOException {
    TargetServer server = cluster.portals().server();
    HostPort forwardedTo = one.forwardedTo();
    if (forwardedTo != null) {
      TargetAddress told =
          new TargetAddress(one.portal().host(), one.portal().port(), PortalGroup.COMMON);
      parts.add(server.listenForGroup(forwardedTo.resolve(), told));
      if (one.address().equals(FloatingAddress.NONE)) {
        // The forwarder chooses among the servers, so there is no address to hold.
        return;
      }
    }
    if (one.address() instanceof HookedAddress hooked) {
      // An earlier process that was killed has released nothing.
      hooked.release();
    }
    InetSocketAddress at = one.portal().resolve();
    Closeable staysOpen = () -> {};
    GroupPortal portal =
        new GroupPortal(
            NetUtil.toSocketAddressString(at),
            one.address(),
            () -> forwardedTo == null ? listen(one, server, admin) : staysOpen,
            storage.self(),
            storage.zookeeper(),
            cluster.peers().calls(),
            cluster::servers,
            new GroupPortal.Obstacles(
                isCutOff,
                () ->
                    configuredPortals.contains(one)
                        // Without ZooKeeper the reports are old, and nobody else can be elected.
                        && storage.zookeeper().getZookeeperClient().isConnected()
                        && cluster.paths().view().hasBetterHolderThan(storage.self())));
    parts.add(portal);
    if (configuredPortals.contains(one)) {
      elected.add(portal);
    }
    portal.start();
  }

  private Closeable listen(ConfiguredAddress one, TargetServer server, AdminStage admin)
      throws IOException {
    if (standaloneAdminAddresses.contains(one)) {
      return admin.listenAlso(one.portal());
    }
    Closeable logins = server.listenForGroup(one.portal().resolve(), null);
    HostPort beside = adminAddressByPortal.get(one.portal());
    if (beside == null) {
      return logins;
    }
    try {
      Closeable api = admin.listenAlso(beside);
      return () -> {
        try (api) {
          logins.close();
        }
      };
    } catch (IOException | RuntimeException e) {
      // Hosts must find their portal all the same.
      LOG.warn("The admin API can't listen at {}: {}", beside, e.toString());
      return logins;
    }
  }

  private static FloatingAddress address(
      NodeSettings settings, HostPort portal, boolean isForwarded, String interfaceName)
      throws IOException {
    List<HostPort> own = settings.get(ServerSettings.PORTALS);
    if (Stream.concat(own.stream(), settings.get(ServerSettings.PORTALS_ADVERTISED).stream())
        .anyMatch(used -> used.port() == portal.port() && used.isAt(portal.host()))) {
      throw new IOException(
          "it is this server's own portal, to which logins are redirected; choose another");
    }
    String mode = mode(settings, portal, isForwarded);
    if (mode.equals("none")) {
      if (!isForwarded && !isHere(portal.resolve().getAddress())) {
        throw new IOException(
            "this machine hasn't that address, and portals.group-mode is none; say in"
                + " portals.group-listen where it is forwarded to");
      }
      return FloatingAddress.NONE;
    }
    InetAddress address = portal.resolve().getAddress();
    if (Stream.concat(own.stream(), Stream.of(settings.get(ServerSettings.PEER_ADDRESS)))
        .anyMatch(used -> used.isAt(portal.host()))) {
      throw new IOException(
          "this server needs that address itself; choose one that no machine has, or set"
              + " portals.group-mode to none");
    }
    if (mode.equals("interface")) {
      return LeasedAddress.on(interfaceName, address);
    }
    Path hook = Path.of(settings.get(ServerSettings.PORTALS_GROUP_HOOK));
    if (!Files.isRegularFile(hook) || !Files.isExecutable(hook)) {
      throw new IOException(
          "portals.group-hook is '" + hook + "', expected a file that this user may execute");
    }
    return new HookedAddress(hook.toAbsolutePath(), address, HookedAddress.TIMEOUT);
  }

  private static String mode(NodeSettings settings, HostPort portal, boolean isForwarded)
      throws IOException {
    String mode = settings.get(ServerSettings.PORTALS_GROUP_MODE);
    if (!mode.equals("auto")) {
      return mode;
    }
    if (!settings.get(ServerSettings.PORTALS_GROUP_HOOK).isEmpty()) {
      return "hook";
    }
    return isForwarded || portal.resolve().getAddress().isLoopbackAddress() ? "none" : "interface";
  }

  private static boolean isHere(InetAddress address) throws IOException {
    return address.isLoopbackAddress()
        || address.isAnyLocalAddress()
        || NetworkInterface.getByInetAddress(address) != null;
  }

  private static SetupException refusal(HostPort portal, IOException cause) {
    return new SetupException("portals.group " + portal + ": " + cause.getMessage(), cause);
  }
}
