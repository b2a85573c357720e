package io.sandrift.server.node;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.CalmReadings;
import io.sandrift.load.service.InstanceRating;
import io.sandrift.load.service.IntakeClaim;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.service.NodeReport;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.load.view.ReservedLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.distribution.DistributionEnvironment;
import io.sandrift.server.distribution.OtherLogins;
import io.sandrift.server.hosting.VolumeTargets;
import io.sandrift.server.iscsi.access.AccessDefaults;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.path.PathWatch;
import io.sandrift.server.net.peer.TimeoutStretch;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Supplies client distribution, which chooses the server for each iSCSI login, with the state of
 * this server and the cluster: members, portals, zones, load and data locality. Safe for all
 * threads.
 */
final class NodeDistribution implements DistributionEnvironment {

  private static final int PROBE_TIMEOUT_MILLIS = 1000;

  private final ServerId self;
  private final TimeoutStretch stretch;
  private final Membership membership;
  private final HostNetworks networks;
  private final PathWatch paths;
  private final Zones zones;
  private final NodeLoad load;
  private final VolumeTargets targets;
  private final AccessLists lists;
  private final AccessDefaults defaults;
  private final HostedLineages volumes;

  NodeDistribution(
      ServerId self,
      ClusterStage cluster,
      NodeLoad load,
      NodeAccess access,
      HostedLineages volumes) {
    this.self = self;
    this.stretch = cluster.peers().links().stretch();
    this.membership = cluster.membership();
    this.networks = cluster.portals().networks();
    this.paths = cluster.paths();
    this.zones = cluster.zones();
    this.load = load;
    this.targets = access.targets();
    this.lists = access.lists();
    this.defaults = access.defaults();
    this.volumes = volumes;
  }

  @Override
  public ServerId self() {
    return self;
  }

  @Override
  public List<ServerId> members() {
    return membership.members().stream().map(Member::id).toList();
  }

  @Override
  public OtherLogins loginsElsewhere(SessionIdentity session) {
    VolumeId volume = targets.idOf(String.valueOf(session.targetName())).orElse(null);
    if (volume == null) {
      return OtherLogins.ACCEPTED;
    }
    boolean needsOpen = lists.admitsBySetting(volume, session.initiatorName());
    boolean needsSameChap = lists.authenticatesBySetting(volume, session.initiatorName());
    String own = defaults.text();
    List<ServerId> closed = new ArrayList<>();
    List<ServerId> withOtherChap = new ArrayList<>();
    for (Member member : membership.members()) {
      if (!member.id().equals(self) && !member.accessDefaults().equals(own)) {
        AccessDefaults its = AccessDefaults.parse(member.accessDefaults()).orElse(defaults);
        if (needsOpen && !its.isOpen()) {
          closed.add(member.id());
        }
        if (needsSameChap && !its.acceptsHostsOf(defaults)) {
          withOtherChap.add(member.id());
        }
      }
    }
    return new OtherLogins(closed, withOtherChap);
  }

  @Override
  public boolean isBeingEnded(SessionIdentity session) {
    String initiator = session.initiatorName();
    return AttachmentName.idOf(initiator).isEmpty()
        ? lists.isRevokedPass(initiator)
        : targets
            .idOf(String.valueOf(session.targetName()))
            .flatMap(volume -> lists.of(volume).attachments().admitting(initiator))
            .isEmpty();
  }

  @Override
  public List<TargetAddress> portals(ServerId server) {
    return membership.find(server).map(NodeDistribution::portals).orElse(List.of());
  }

  @Override
  public boolean isOutOfReach(ServerId server, TargetAddress reached) {
    Predicate<Member> isApart = member -> networks.areOutOfReach(member.portals(), reached.host());
    // If all servers are, hosts must have a route to them.
    return membership.find(server).filter(isApart).isPresent()
        && !membership.members().stream().allMatch(isApart);
  }

  @Override
  public CompletableFuture<Optional<ServerId>> serverOfLogin(SessionIdentity login) {
    return targets.serverOfLogin(String.valueOf(login.targetName()), login.nexusId().name());
  }

  @Override
  public boolean holdsReserve(SessionIdentity session) {
    return targets.holdsReserve(String.valueOf(session.targetName()), session.nexusId());
  }

  @Override
  public boolean isRegistered(SessionIdentity session) {
    return targets.isRegistered(String.valueOf(session.targetName()), session.nexusId());
  }

  @Override
  public boolean isBadFor(String host, ServerId server) {
    return paths.view().isBadFor(host, server);
  }

  @Override
  public boolean isStarved(ServerId server) {
    int factor = server.equals(self) ? stretch.own() : stretch.reportedBy(server);
    return StretchLevels.isOverloaded(factor) && !CalmReadings.ARE_ON;
  }

  @Override
  public Optional<ServerId> serverAt(String host) {
    return zones.serverAt(host);
  }

  @Override
  public String zoneOf(ServerId server) {
    return zones.of(server);
  }

  @Override
  public String zoneOfHost(String host) {
    return zones.ofHost(host);
  }

  @Override
  public void onNewMember(Runnable listener) {
    membership.onPresent(listener);
  }

  @Override
  public Set<String> services(ServerId server) {
    return membership.find(server).map(Member::services).orElse(Set.of());
  }

  /**
   * Returns a server's node as its control process reports it; without one, the host at which other
   * servers reach it.
   */
  @Override
  public String node(ServerId server) {
    return load.nodes()
        .nodeOf(server)
        .map(NodeReport::node)
        .or(() -> membership.find(server).map(member -> HostPort.parse(member.peer()).host()))
        .orElse(server.value());
  }

  @Override
  public double rating(ServerId server) {
    return load.nodes()
        .nodeOf(server)
        .map(node -> node.find(server))
        .map(InstanceRating::rating)
        .orElse(1.0);
  }

  @Override
  public Set<ServerId> instances(ServerId server) {
    return load.nodes()
        .nodeOf(server)
        .map(
            node ->
                node.instances().stream()
                    .map(InstanceRating::instance)
                    .collect(Collectors.toUnmodifiableSet()))
        .orElse(Set.of(server));
  }

  /** True if the server's host refuses connections to its peer address. */
  @Override
  public CompletableFuture<Boolean> hasEnded(ServerId server) {
    Optional<HostPort> peer = membership.find(server).map(member -> HostPort.parse(member.peer()));
    return CompletableFuture.supplyAsync(
        () -> {
          if (peer.isEmpty()) {
            return true;
          }
          try (Socket socket = new Socket()) {
            socket.connect(
                new InetSocketAddress(peer.get().host(), peer.get().port()), PROBE_TIMEOUT_MILLIS);
            return false;
          } catch (ConnectException e) {
            return true;
          } catch (IOException e) {
            return false;
          }
        });
  }

  @Override
  public CompletableFuture<Optional<NodeIntake>> enterInNode(IntakeClaim claim) {
    return load.enter(claim);
  }

  @Override
  public SystemLoad load() {
    return load.get();
  }

  @Override
  public void expect(ReservedLoad session) {
    load.monitor().expect(session);
  }

  @Override
  public void cancelExpected(String session) {
    load.monitor().cancelExpected(session);
  }

  @Override
  public Map<ServerId, Double> locality(String targetName) {
    Optional<PartitionMap> known = targets.lineageOf(targetName).flatMap(volumes::mapOf);
    if (known.isEmpty()) {
      return Map.of();
    }
    PartitionMap map = known.get();
    Map<ServerId, Double> shares = new HashMap<>();
    map.entries().forEach(entry -> shares.merge(entry.primary(), 1.0 / map.size(), Double::sum));
    return shares;
  }

  @Override
  public Optional<ServerId> homeServer(String targetName) {
    return targets.homeServerOf(targetName, volumes);
  }

  private static List<TargetAddress> portals(Member member) {
    return member.portals().stream()
        .map(HostPort::parse)
        .map(portal -> new TargetAddress(portal.host(), portal.port(), PortalGroup.COMMON))
        .toList();
  }
}
