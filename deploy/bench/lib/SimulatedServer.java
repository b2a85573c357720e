package io.sandrift.server.hosting;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.monitor.LoadMonitor;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerAvailability;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.hosting.fencing.AbandonedLogins;
import io.sandrift.server.hosting.fencing.LostLogins;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.hosting.lun.LogicalUnits;
import io.sandrift.server.iscsi.LoginWindow;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.volume.cache.ZnodeWatch;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.partition.PartitionStateWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;

/**
 * Simulates a server's use of ZooKeeper, with the real classes for membership and its lease,
 * gossip, logins, partition maps. It has no data, and other servers answer at once. It is in this
 * package to reach the classes of logins.
 */
final class SimulatedServer {
  static final int SESSIONS = 1000;
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

  // The paces of CatalogReader and CatalogCheck.
  private static final Duration MIRROR_INTERVAL = Duration.ofMillis(20);
  private static final Duration COPY_INTERVAL = Duration.ofMillis(50);

  final ServerId id;
  final CuratorFramework zookeeper;
  final AtomicInteger lostConnections = new AtomicInteger();

  /** The thread of this server's replicas. */
  final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  private final Map<Long, CompletableFuture<?>> ticks = new HashMap<>();
  private final PartitionMaps maps;
  private final PartitionStateWriter changes;
  private final Lineages lineages;
  private final NexusEpochZnodes epochs;
  private final LostLogins lost;
  private final AbandonedLogins abandoned;
  private final Membership membership;
  private final LoadMonitor monitor;
  private final List<SessionLoad> heaviest;
  private final LoginWindow window = new LoginWindow();
  private final Queue<CompletableFuture<Long>> waiting = new ArrayDeque<>();

  /** By volume and map version: the partitions of one change share their reading of the logins. */
  private final Map<List<?>, CompletableFuture<?>> fences = new ConcurrentHashMap<>();

  private ZnodeWatch savedCatalog;
  private long samples;

  SimulatedServer(ServerId id, Ensemble ensemble) {
    this.id = id;
    zookeeper = ensemble.client(SESSION_TIMEOUT);
    maps = new PartitionMaps(zookeeper);
    changes = new PartitionStateWriter(zookeeper, loop);
    lineages = new Lineages(zookeeper, Clock.systemUTC());
    epochs = new NexusEpochZnodes(zookeeper, id.value(), lineage -> List.of());
    lost = new LostLogins(id, zookeeper, new LivingPeers(), () -> false);
    abandoned = new AbandonedLogins(zookeeper, new LivingPeers(), lost, () -> Instant.EPOCH);
    membership = new Membership(zookeeper);
    monitor =
        new LoadMonitor(
            zookeeper,
            membership,
            id,
            this::sample,
            PressureFormula.DEFAULT,
            ServerAvailability.EVERYTHING,
            Clock.systemUTC());
    heaviest =
        Collections.nCopies(
            16,
            new SessionLoad(
                "0123456789ab",
                "iqn.1993-08.org.debian:01:0123456789ab",
                "default",
                Instant.now(),
                500,
                2e6,
                0.25,
                Map.of(id, 1.0)));
  }

  void join() {
    zookeeper
        .getConnectionStateListenable()
        .addListener(
            (client, state) ->
                lostConnections.addAndGet(state == ConnectionState.SUSPENDED ? 1 : 0));
    zookeeper.start();
    membership.watch();
    membership.register(
        new Member(
            id,
            UUID.randomUUID(),
            List.of("127.0.0.1:1"),
            "127.0.0.1:1",
            "127.0.0.1:1",
            1,
            Set.of(),
            "simulated",
            Instant.now(),
            Feature.abilities()));
    monitor.start();
    loop.execute(() -> {});
    new LogicalUnits(id, new LivingPeers(), zookeeper, SESSION_TIMEOUT, () -> false)
        .start(volume -> CompletableFuture.completedFuture(null));
  }

  /** Follows all maps, as a server's {@code CatalogCache} and its copy on the disk do. */
  void followCatalog(int servers) {
    watchCatalog(MIRROR_INTERVAL.multipliedBy(servers));
    savedCatalog = watchCatalog(COPY_INTERVAL.multipliedBy(servers));
  }

  /** Reads without decoding: a hundred real caches would measure this machine's processors. */
  private ZnodeWatch watchCatalog(Duration pause) {
    ZnodeWatch watch =
        new ZnodeWatch(
            zookeeper,
            List.of(ZooKeeperVolumeCatalog.VOLUMES, ZooKeeperVolumeCatalog.MAPS),
            new ZnodeWatch.Reader() {
              @Override
              public void readAll() {}

              @Override
              public void read(Collection<String> paths) {
                Znodes.forEach(zookeeper, List.copyOf(paths), znode -> {});
              }

              @Override
              public boolean isPaced(String path) {
                return path.startsWith(ZooKeeperVolumeCatalog.MAPS);
              }

              @Override
              public Duration pause() {
                return pause;
              }
            });
    watch.load();
    return watch;
  }

  /** The reads with which a {@code CatalogCache} begins. */
  void readCatalog(List<Placed> volumes) {
    Znodes.forEach(
        zookeeper,
        Znodes.children(zookeeper, ZooKeeperVolumeCatalog.VOLUMES).stream()
            .map(name -> ZooKeeperVolumeCatalog.VOLUMES + "/" + name)
            .toList(),
        znode -> {});
    Znodes.forEach(
        zookeeper,
        volumes.stream()
            .map(placed -> ZooKeeperVolumeCatalog.mapPath(placed.volume().id()))
            .toList(),
        znode -> {});
  }

  /** As {@code VolumeOpener} does. */
  void open(Placed placed) {
    Volume volume = placed.volume();
    maps.findOrPlace(LineageSpec.of(volume), placed.map()::entries);
    lineages.read(volume.id());
    epochs.forgetEarlier(volume.id(), Instant.now());
    epochs.logins(LineageSpec.of(volume)).join();
    follow(placed);
  }

  PartitionMapFollower follow(Placed placed) {
    PartitionMapFollower follower =
        maps.follower(placed.volume().name(), placed.map(), newer -> {});
    follower.start();
    return follower;
  }

  /** As {@code LoginQueue} does. */
  synchronized CompletableFuture<?> logIn(Placed placed, String nexus) {
    CompletableFuture<Long> turn = new CompletableFuture<>();
    waiting.add(turn);
    grantTurns();
    return turn.thenCompose(
        began -> openNexus(placed, nexus).whenComplete((done, failure) -> endTurn(began)));
  }

  private synchronized void endTurn(long beganNanos) {
    window.observe(Duration.ofNanos(System.nanoTime() - beganNanos));
    window.giveBack();
    grantTurns();
  }

  private void grantTurns() {
    while (!waiting.isEmpty() && window.take()) {
      waiting.remove().complete(System.nanoTime());
    }
  }

  /** As {@code VolumeTargets} does, with its deadline. */
  private CompletableFuture<Void> openNexus(Placed placed, String nexus) {
    return CompletableFuture.allOf(
        lost.wasLost(placed.volume().id(), nexus),
        abandoned.fenceBeforeLogin(placed, nexus),
        epochs.take(placed.spec(), nexus).orTimeout(5, TimeUnit.SECONDS));
  }

  /** The tick in which all replicas here notice that a timeout has passed. */
  CompletableFuture<?> tickAfter(CompletableFuture<?> loss, long millis) {
    return ticks.computeIfAbsent(millis, first -> loss.thenRunAsync(() -> {}, after(millis)));
  }

  Executor after(long millis) {
    return task -> loop.schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Takes a dead server out of a partition's set, and saves the map. A new primary also reads the
   * logins and the snapshots.
   */
  CompletableFuture<?> proceedWithout(
      ServerId dead, Placed placed, PartitionMapFollower follower, int partition) {
    PartitionState before = placed.map().entry(partition);
    boolean isTakeover = before.primary().equals(dead);
    return changes
        .change(follower, partition, before.without(Set.of(dead)))
        .thenCompose(
            map ->
                fences.compute(
                    List.of(map.volume(), map.version(), isTakeover),
                    (key, shared) ->
                        shared != null && !shared.isCompletedExceptionally()
                            ? shared
                            : isTakeover ? fence(placed) : save(placed)));
  }

  private CompletableFuture<?> fence(Placed placed) {
    return CompletableFuture.allOf(
        epochs.logins(placed.spec()), lineages.fresh(placed.volume().id()), save(placed));
  }

  private CompletableFuture<?> save(Placed placed) {
    return savedCatalog.catchUpWith(ZooKeeperVolumeCatalog.mapPath(placed.volume().id()));
  }

  long suspects() {
    return monitor.get().servers().values().stream()
        .filter(server -> server.liveness() != Liveness.ALIVE)
        .count();
  }

  private Sample sample() {
    return new Sample(
        id,
        ++samples,
        Instant.now(),
        LoadMonitor.WINDOW,
        SESSIONS,
        8,
        32,
        12_000,
        6000,
        5e7,
        3e7,
        180,
        900,
        300,
        0.4,
        0.2,
        1 << 27,
        12,
        0,
        0,
        1L << 40,
        1L << 43,
        List.of(),
        heaviest,
        0,
        null,
        null);
  }

  /** A volume without data. */
  record Placed(Volume volume, PartitionMap map) implements HostedLineage {

    @Override
    public LineageSpec spec() {
      return LineageSpec.of(volume);
    }

    @Override
    public LineageGates gates() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ExtentUsage extents() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<PartitionMap> refresh() {
      return CompletableFuture.completedFuture(map);
    }
  }

  private static final class LivingPeers implements PeerCalls {
    @Override
    public CompletableFuture<byte[]> call(
        ServerId to, String topic, byte[] request, Duration limit) {
      return CompletableFuture.completedFuture(new byte[0]);
    }

    @Override
    public void serve(String topic, PeerCalls.Handler handler) {}
  }
}
