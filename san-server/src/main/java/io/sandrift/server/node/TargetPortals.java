package io.sandrift.server.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.sandrift.iscsi.text.ParameterProposal;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.iscsi.text.TextLimits;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.TargetLimits;
import io.sandrift.server.iscsi.TargetServer;
import io.sandrift.server.iscsi.login.LoginSettings;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.session.SessionLimits;
import io.sandrift.server.net.DataInFlight;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.network.Network;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the iSCSI target server from the settings, and opens the portals at which it listens. */
final class TargetPortals implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(TargetPortals.class);

  /** Immediate commands are outside the command window; initiators send them one by one. */
  private static final int IMMEDIATE_COMMANDS = 32;

  private final NodeSettings settings;
  private final PresentedTargets targets;
  private final TargetServer server;
  private final GroupPortals group;
  private final HostNetworks networks;
  private final List<HostPort> portals = new CopyOnWriteArrayList<>();

  TargetPortals(NodeSettings settings, ServerId self, LateParts late) throws SetupException {
    this.targets = new PresentedTargets(name -> late.targetSearch.get().search(name));
    this.settings = settings;
    this.group = new GroupPortals(settings, false);
    this.networks = HostNetworks.of(settings);
    this.server =
        new TargetServer(
            targets,
            targetLimits(settings),
            sessionLimits(settings),
            loginSettings(settings),
            proxies(settings.get(ServerSettings.LIMIT_PROXIES)),
            new NodeTargetServices(self, late));
  }

  /** The target server, whose event loops connections to other servers share. */
  TargetServer server() {
    return server;
  }

  /** The portals that it shares with the other servers. */
  GroupPortals group() {
    return group;
  }

  HostNetworks networks() {
    return networks;
  }

  /** The targets presented now. */
  PresentedTargets targets() {
    return targets;
  }

  /** The portals as advertised to other servers, with their actual ports. */
  List<HostPort> advertisedPortals() {
    return List.copyOf(portals);
  }

  /** Where initiators of this network reach it, {@code host:port}; group portals first. */
  List<String> addresses() {
    return Stream.concat(settings.get(ServerSettings.PORTALS_GROUP).stream(), portals.stream())
        .flatMap(each -> networks.advertisedAddresses(each).stream())
        .map(HostPort::toString)
        .toList();
  }

  /** How many sessions there are, not counting discovery sessions. */
  int sessions() {
    return server.sessionCount();
  }

  /**
   * Opens the portals.
   *
   * @throws SetupException if an address is taken or isn't this machine's
   */
  void listen() throws SetupException {
    List<HostPort> listening = settings.get(ServerSettings.PORTALS);
    List<HostPort> advertised = settings.get(ServerSettings.PORTALS_ADVERTISED);
    if (!advertised.isEmpty() && advertised.size() != listening.size()) {
      throw new SetupException(
          "portals.advertised names "
              + advertised.size()
              + " addresses for "
              + listening.size()
              + " portals; give one for each, in the same order");
    }
    for (int i = 0; i < listening.size(); i++) {
      HostPort portal = listen(listening.get(i), advertised.isEmpty() ? null : advertised.get(i));
      List<HostPort> advertisedPortals = networks.advertisedAddresses(portal);
      if (!advertisedPortals.contains(portal)) {
        LOG.warn(
            "Hosts are told {} for the portal {}; if they can't reach that, name their addresses in the setting portals",
            Words.listed(advertisedPortals),
            portal);
      }
      portals.addAll(advertisedPortals);
    }
  }

  private HostPort listen(HostPort portal, @Nullable HostPort advertisedPortals)
      throws SetupException {
    try {
      int port =
          server
              .listen(
                  portal.resolve(),
                  advertisedPortals == null
                      ? null
                      : new TargetAddress(
                          advertisedPortals.host(), advertisedPortals.port(), PortalGroup.COMMON))
              .getPort();
      return advertisedPortals == null ? portal.withPort(port) : advertisedPortals;
    } catch (UnknownHostException e) {
      throw new SetupException(
          "portal " + portal + ": there is no host '" + portal.host() + "'", e);
    } catch (IOException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    server.close();
  }

  /** The addresses that {@code limits.proxies} names. */
  static Predicate<InetAddress> proxies(String text) throws SetupException {
    List<Network> networks = new ArrayList<>();
    for (String one : text.isBlank() ? new String[0] : text.split(",", -1)) {
      try {
        networks.add(Network.parse(one.strip()));
      } catch (IllegalArgumentException e) {
        throw new SetupException("limits.proxies: " + e.getMessage(), e);
      }
    }
    return address ->
        !networks.isEmpty() && networks.stream().anyMatch(network -> network.contains(address));
  }

  private static TargetLimits targetLimits(NodeSettings settings) {
    TargetLimits wanted =
        new TargetLimits(
            settings.get(ServerSettings.LIMIT_CONNECTIONS),
            settings.get(ServerSettings.LIMIT_SESSIONS),
            settings.get(ServerSettings.LIMIT_DISCOVERIES),
            settings.get(ServerSettings.LIMIT_DISCOVERY_TIME),
            settings.get(ServerSettings.LIMIT_LOGINS),
            settings.get(ServerSettings.LIMIT_LOGIN_TIMEOUT),
            DataInFlight.limit(settings.get(ServerSettings.LIMIT_BYTES_IN_FLIGHT)));
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            && system.getMaxFileDescriptorCount() > 0
        ? wanted.withinOpenFiles(system.getMaxFileDescriptorCount())
        : wanted;
  }

  private static SessionLimits sessionLimits(NodeSettings settings) {
    return new SessionLimits(
        settings.get(ServerSettings.LIMIT_QUEUED_COMMANDS),
        IMMEDIATE_COMMANDS,
        settings.get(ServerSettings.ISCSI_NOP_IN_INTERVAL),
        settings.get(ServerSettings.ISCSI_NOP_IN_TIMEOUT));
  }

  private static LoginSettings loginSettings(NodeSettings settings) {
    List<String> digests =
        settings.get(ServerSettings.ISCSI_DIGESTS).stream()
            .map(name -> name.equals("none") ? ParameterProposal.NONE : ParameterProposal.CRC32C)
            .toList();
    ParameterProposal usual = ParameterProposal.DEFAULT;
    return new LoginSettings(
        new ParameterProposal(
            digests,
            digests,
            settings.get(ServerSettings.LIMIT_PDU_BYTES),
            settings.get(ServerSettings.ISCSI_MAX_BURST),
            settings.get(ServerSettings.ISCSI_FIRST_BURST),
            usual.initialR2T(),
            usual.immediateData(),
            settings.get(ServerSettings.ISCSI_MAX_OUTSTANDING_R2T),
            usual.defaultTime2Wait(),
            usual.defaultTime2Retain()),
        new TextLimits(
            settings.get(ServerSettings.LIMIT_TEXT_BYTES), TextLimits.DEFAULT.maxPairs()),
        LoginSettings.DEFAULT.maxExchanges());
  }
}
