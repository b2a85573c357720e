package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ColdResets;
import io.sandrift.server.hosting.VolumeTargets;
import io.sandrift.server.hosting.lun.LogicalUnits;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.net.path.PathWatch;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;

/**
 * The second stage of server startup: sets up cluster membership, the connections to the other
 * servers, and the synchronisation of SCSI logical unit state, such as reservations. The iSCSI
 * target server is created here, because peer connections share its threads, but it doesn't listen
 * yet.
 *
 * @param longWork runs long SCSI commands; see {@link VolumeTargets#longWork}
 */
record ClusterStage(
    Membership membership,
    TargetPortals portals,
    PeerNetworking peers,
    PathWatch paths,
    Zones zones,
    LogicalUnits units,
    ColdResets resets,
    ExecutorService longWork) {

  /** How long startup waits to learn the volumes' reservations from the other servers. */
  private static final Duration LUN_STATE_TIMEOUT = Duration.ofSeconds(15);

  static ClusterStage open(NodeSettings settings, StorageStage storage, CloseableStack parts)
      throws SetupException {
    Membership membership = parts.add(new Membership(storage.zookeeper()));
    membership.watch();
    ExecutorService longWork = VolumeTargets.longWork();
    AutoCloseable endOfLongWork = longWork::shutdown;
    parts.add(endOfLongWork);
    TargetPortals portals = parts.add(new TargetPortals(settings, storage.self(), storage.late()));
    PeerNetworking peers =
        parts.add(
            PeerNetworking.open(
                settings,
                storage.self(),
                storage.zookeeper(),
                membership,
                portals.server(),
                id ->
                    storage
                        .late()
                        .hosting
                        .find()
                        .map(hosting -> hosting.openForPeer(id))
                        .orElseGet(() -> CompletableFuture.completedFuture(null))));
    LogicalUnits units =
        new LogicalUnits(
            storage.self(),
            peers.calls(),
            storage.zookeeper(),
            storage.sessionTimeout(),
            storage.store().health()::hasHungForLong);

    ColdResets resets =
        new ColdResets(
            storage.self(),
            () -> membership.members().stream().map(Member::id).toList(),
            peers.calls());
    storage.late().resets.set(resets);
    resets.listen(target -> portals.server().dropSessions(target, "the target was reset"));
    PathWatch paths =
        parts.add(
            new PathWatch(
                storage.self(), storage.zookeeper(), settings.get(ServerSettings.PEER_PINGS)));
    // A local host that connects to a group portal held here has the portal's address as its
    // source.
    Zones zones =
        parts.add(
            new Zones(
                storage.zookeeper(),
                membership,
                host ->
                    portals.networks().isGroupPortal(host)
                        ? Optional.of(storage.self())
                        : HostNetworks.serverAt(host, membership.members())));
    return new ClusterStage(membership, portals, peers, paths, zones, units, resets, longWork);
  }

  /**
   * Returns the server that runs on the same machine as a session's host. Empty for a loopback
   * address, since all servers may be on that machine.
   */
  Optional<ServerId> colocatedServer(Session session) {
    InetAddress host = session.clientAddress();
    return host.isLoopbackAddress()
        ? Optional.empty()
        : HostNetworks.serverAt(host.getHostAddress(), membership.members());
  }

  /** The servers that run now. */
  Set<ServerId> servers() {
    return membership.members().stream().map(Member::id).collect(Collectors.toUnmodifiableSet());
  }

  /**
   * @param listener must not block
   */
  void onMembersChanged(Runnable listener) {
    membership.addListener(
        new Membership.Listener() {
          @Override
          public void present(Member member) {
            listener.run();
          }

          @Override
          public void gone(ServerId id) {
            listener.run();
          }
        });
  }

  /**
   * Starts synchronising logical unit state with the other servers. This server must be a member
   * already.
   */
  void startLunStateSync(VolumeStage volumes, CloseableStack parts) {
    onMembersChanged(units::membersChanged);
    parts
        .add(units)
        .start(volume -> volumes.hosting().fenceRevoked(volume, volumes.access().lost()));
    units.awaitKnown(LUN_STATE_TIMEOUT);
  }
}
