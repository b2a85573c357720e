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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configured group portals. Started by the node's thread, queried on any. */
final class GroupPortals {

  private static final Duration HOOK_LIMIT = Duration.ofSeconds(30);

  /**
   * One validated group portal.
   *
   * @param forwardedTo the local address at which its connections arrive, if not the portal itself
   */
  private record Wanted(HostPort portal, FloatingAddress address, @Nullable HostPort forwardedTo) {}

  private final List<Wanted> wanted = new ArrayList<>();
  private final List<GroupPortal> elected = new CopyOnWriteArrayList<>();

  /**
   * @throws SetupException if this server couldn't hold one of them
   */
  GroupPortals(NodeSettings settings) throws SetupException {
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
        wanted.add(
            new Wanted(
                portal,
                address(settings, portal, !forwarded.isEmpty()),
                forwarded.isEmpty() ? null : forwarded.get(i)));
      } catch (IOException e) {
        throw refusal(portal, e);
      }
    }
  }

  /** Joins the elections for the portals. This server must be able to redirect logins by now. */
  void start(StorageStage storage, ClusterStage cluster, BooleanSupplier isCutOff, OpenParts parts)
      throws SetupException {
    for (Wanted one : wanted) {
      try {
        start(one, storage, cluster, isCutOff, parts);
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
      Wanted one,
      StorageStage storage,
      ClusterStage cluster,
      BooleanSupplier isCutOff,
      OpenParts parts)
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
            () -> forwardedTo == null ? server.listenForGroup(at, null) : staysOpen,
            storage.self(),
            storage.zookeeper(),
            cluster.peers().calls(),
            cluster::servers,
            isCutOff);
    elected.add(parts.add(portal));
    portal.start();
  }

  private static FloatingAddress address(
      NodeSettings settings, HostPort portal, boolean isForwarded) throws IOException {
    List<HostPort> own = settings.get(ServerSettings.PORTALS);
    if (own.contains(portal) || settings.get(ServerSettings.PORTALS_ADVERTISED).contains(portal)) {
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
        .anyMatch(used -> used.host().equals(portal.host()))) {
      throw new IOException(
          "this server needs that address itself; choose one that no machine has, or set"
              + " portals.group-mode to none");
    }
    if (mode.equals("interface")) {
      return LeasedAddress.on(settings.get(ServerSettings.PORTALS_GROUP_INTERFACE), address);
    }
    Path hook = Path.of(settings.get(ServerSettings.PORTALS_GROUP_HOOK));
    if (!Files.isRegularFile(hook) || !Files.isExecutable(hook)) {
      throw new IOException(
          "portals.group-hook is '" + hook + "', expected a file that this user may execute");
    }
    return new HookedAddress(hook.toAbsolutePath(), address, HOOK_LIMIT);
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
