package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.MembershipException;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.PeerVersions;
import io.sandrift.server.node.setup.InsecureLinks;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.Volume;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One storage server: starts its components in stages, and stops them in reverse order.
 *
 * <pre>
 *   start:  {@link StorageStage}    locks the data directory, opens the store, reaches ZooKeeper
 *           {@link ClusterStage}    finds the other servers, and listens for them
 *           {@link VolumeStage}     brings the volumes online, and opens the portals
 *           {@link BalancingStage}  prepares replica placement and client distribution
 *           {@link JobsStage}       starts backups, alerts and the other background jobs
 *           {@link AdminStage}      opens the admin API
 *           join                    makes this server a member, and starts the background work
 *   close:  hands over what other servers wait for, then closes the stages in reverse order
 * </pre>
 *
 * <p>Membership comes last, because other servers may send initiators here as soon as they see it.
 *
 * <p>Parts get each other as constructor arguments. Where a part calls one that is created later,
 * the argument reads {@link LateParts}.
 *
 * <p>While ZooKeeper is empty or outdated, startup waits after the first stage; see {@link
 * RecoveryWait}. A running server that finds ZooKeeper in that state restarts its parts; see {@link
 * StartLoop}. The result of {@link #start} is then out of date.
 */
public final class Node implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final Duration RESTART_PAUSE = Duration.ofSeconds(5);

  private final NodeSettings settings;
  private final String version;
  private final Consumer<Volume> onOnline;
  private final Clock clock = Clock.systemUTC();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final StartLoop<Running> loop =
      new StartLoop<>(
          this::attempt,
          again -> LOG.info("Serving again; the admin API is at {}", again.self().admin()),
          stopping,
          RESTART_PAUSE);
  private final ZooKeeperWait zookeeperWait = new ZooKeeperWait(stopping);
  private volatile boolean isAwaitingRecovery;

  /**
   * @param version this software's version, as other members see it
   * @param onOnline told of each volume that comes online; must not block
   */
  public Node(NodeSettings settings, String version, Consumer<Volume> onOnline) {
    this.settings = settings;
    this.version = version;
    this.onOnline = onOnline;
  }

  /**
   * Starts everything; what was started is closed again if something fails.
   *
   * @return what is running now
   * @throws StartupException saying what is wrong and what to do
   */
  public Running start() throws StartupException {
    try {
      InsecureLinks.refuse(settings);
      return loop.start();
    } catch (SetupException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Checks that a server with these settings could hold the shared addresses. Changes nothing.
   *
   * @throws SetupException saying what is missing
   */
  public static void checkSharedAddresses(NodeSettings settings, boolean mustHoldAdmin)
      throws SetupException {
    var unused = new GroupPortals(settings, mustHoldAdmin);
  }

  /** Stops everything, in the reverse order. May be called twice. */
  @Override
  public void close() {
    loop.close();
  }

  /**
   * Whether the start waits for ZooKeeper or the catalog's recovery, or was stopped while it did.
   */
  public boolean isWaiting() {
    return isAwaitingRecovery || zookeeperWait.isWaiting();
  }

  private Optional<Running> attempt(CloseableStack parts, CompletableFuture<String> outdated)
      throws SetupException {
    InetSocketAddress address = AdminSetup.address(settings);
    StorageStage storage = StorageStage.open(settings, zookeeperWait, parts);
    if (storage.catalog().outdated().isPresent()) {
      isAwaitingRecovery = true;
      RecoveryWait.await(settings, storage, stopping, clock, parts);
      isAwaitingRecovery = false;
      return Optional.empty();
    }
    storage
        .catalog()
        .check()
        .contradiction()
        .thenAccept(outdated::complete)
        .exceptionally(FaultHandler::endOfChain);
    return Optional.of(open(address, storage, parts));
  }

  private Running open(InetSocketAddress address, StorageStage storage, CloseableStack parts)
      throws SetupException {
    ClusterStage cluster = ClusterStage.open(settings, storage, parts);
    VolumeStage volumes = VolumeStage.open(settings, storage, cluster, onOnline, clock, parts);
    BalancingStage balancing =
        BalancingStage.open(settings, storage, cluster, volumes, clock, parts);
    JobsStage jobs = JobsStage.open(settings, storage, cluster, volumes, balancing, clock, parts);
    List<AdminResource> resources =
        new AdminResources(settings, storage, cluster, volumes, balancing, jobs, clock, parts)
            .all();
    AdminStage admin =
        AdminStage.open(settings, address, storage, cluster, volumes, jobs, resources, parts);
    Member self = self(storage, cluster, volumes.access(), admin);
    join(self, storage, cluster, volumes, balancing, jobs.queries(), parts);
    cluster
        .portals()
        .group()
        .start(storage, cluster, admin, balancing.isolation()::isIsolated, parts);
    jobs.queries().status().registered(self, cluster.membership());
    storage.late().requireAll();
    jobs.rounds().start();
    return new Running(
        self,
        cluster.peers().address(),
        cluster.membership()::members,
        storage.ensemble().connectString(),
        volumes.catalog(),
        volumes.hosting(),
        balancing.distribution());
  }

  private Member self(
      StorageStage storage, ClusterStage cluster, NodeAccess access, AdminStage admin) {
    String services = settings.get(ServerSettings.SERVER_SERVICES);
    return new Member(
        storage.self(),
        storage.directory().dataId(),
        cluster.portals().advertisedPortals().stream().map(HostPort::toString).toList(),
        cluster.peers().advertised().toString(),
        admin.address().toString(),
        settings.get(ServerSettings.SERVER_WEIGHT),
        services.isEmpty() ? Set.of() : Set.of(services.split(",", -1)),
        version,
        clock.instant(),
        Feature.abilities(),
        zone(cluster),
        access.defaults().text());
  }

  /**
   * Returns the failure zone. Servers without a configured zone share one if they have the same
   * host.
   */
  private String zone(ClusterStage cluster) {
    String named = settings.get(ServerSettings.SERVER_ZONE);
    return named.isEmpty() ? cluster.peers().advertised().host() : named;
  }

  /** Registers this server as a cluster member, and starts the work that requires membership. */
  private void join(
      Member self,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      BalancingStage balancing,
      NodeQueries queries,
      CloseableStack parts)
      throws SetupException {
    NodeLoad load = volumes.data().load();
    Distribution distribution = balancing.distribution();

    register(cluster.membership(), self);
    Runnable warn = () -> PeerVersions.refusals(cluster.membership().members()).forEach(LOG::warn);
    cluster.onMembersChanged(warn);
    warn.run();
    balancing.isolation().start();
    cluster.startLunStateSync(volumes, parts);
    storage.late().distribution.set(distribution);
    load.start();
    balancing.startDistribution();
    OnDemandTask pings =
        cluster
            .paths()
            .start(
                new NodePaths(storage.self(), cluster, volumes.data(), balancing.isolation()),
                distribution::pathsAreFaulty);
    cluster.onMembersChanged(pings::wake);
    pings.wake();
    InstantSource earliest = volumes.upkeep().clock()::earliest;
    volumes.forgetDeleted(storage, cluster, earliest.withZone(clock.getZone()), parts);
    storage.late().loginRouting.set(distribution);
    distribution.beginServing();
    balancing.startRepartition();
    volumes.data().disks().service().start();
    parts.add(new SnapshotScheduleLoop(storage, cluster, volumes, queries.snapshotRoom())).start();
    // Added last, so that a shutdown runs these first, while everything else still works.
    AutoCloseable sessions = cluster.portals().server()::endSessions;
    parts.add(sessions);
    AutoCloseable leaving = distribution::leave;
    parts.add(leaving);
  }

  private static void register(Membership membership, Member self) throws SetupException {
    try {
      membership.register(self);
    } catch (MembershipException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }
}
