package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.block.AllOpenLineages;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.hosting.StorageServer;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.replication.reconcile.ClusterView;
import io.sandrift.server.replication.reconcile.FreeSpace;
import io.sandrift.server.replication.reconcile.Reconciler;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.repartition.PlanRecords;
import io.sandrift.volume.space.Fullness;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * A test fixture of servers a and b in one process, with real stores and replicas, and a volume
 * that begins at a. The test sets the servers' state. The caller supplies ZooKeeper, and empties
 * it.
 */
final class MovingCluster implements ClusterView, AutoCloseable {

  static final int UNIT = 1 << 16;

  final ZooKeeperVolumeCatalog catalog;
  final PartitionMaps maps;
  final Volume volume;
  final Server a;
  final Server b;

  private final CuratorFramework zookeeper;
  private final Map<ServerId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<ServerId, Server> servers = new LinkedHashMap<>();
  private final MemoryPeers peers =
      new MemoryPeers(id -> !servers.get(id).isSilent && !servers.get(id).isGone);
  private volatile boolean isDeleted;

  MovingCluster(CuratorFramework zookeeper, Path directory, int partitions) throws Exception {
    this.zookeeper = zookeeper;
    catalog = new ZooKeeperVolumeCatalog(zookeeper, InstantSource.system());
    maps = new PartitionMaps(zookeeper);
    volume =
        catalog
            .create(VolumeSpec.striped(new VolumeName("v"), 64L * UNIT, UNIT, partitions))
            .volume();
    a = new Server(new ServerId("a"), directory);
    b = new Server(new ServerId("b"), directory);
    List.of(a, b).forEach(server -> servers.put(server.id, server));
    servers.values().forEach(Server::start);
  }

  /** The replicas of each partition, as letters. */
  List<String> holders() {
    return maps.find(volume.name(), volume.id()).orElseThrow().entries().stream()
        .map(entry -> entry.replicas().stream().map(ServerId::value).collect(Collectors.joining()))
        .toList();
  }

  /** Deletes the volume, and lets every server know. */
  void deleteVolume() {
    catalog.delete(volume.name());
    isDeleted = true;
  }

  @Override
  public List<Member> members() {
    return servers.values().stream().filter(server -> !server.isGone).map(Server::member).toList();
  }

  @Override
  public boolean isDraining(ServerId server) {
    return servers.get(server).isDraining;
  }

  @Override
  public boolean isRemoved(ServerId server) {
    return false;
  }

  private SystemLoad load() {
    return SystemLoad.of(Instant.EPOCH, List.of(a.load(), b.load()));
  }

  @Override
  public void close() {
    servers.values().forEach(Server::stop);
    catalog.close();
    peers.close();
  }

  /** One server, how it is doing, and a host that is logged in there. */
  final class Server implements AllOpenLineages, StoreCapacity {

    final ServerId id;
    final Repartitioner repartitioner;
    private final StorageServer storage;
    private final Reconciler reconciler;
    private final StripedDevice host;

    volatile long capacityBytes = 1L << 30;

    /** Before anything was written here. */
    volatile long freeBytes = 1L << 30;

    volatile double weight = 1;
    volatile double pressure;
    volatile boolean isDraining;

    /** Registered, and answers no call. */
    volatile boolean isSilent;

    private volatile boolean isGone;
    private final CatalogCache catalogCache;

    private Server(ServerId id, Path directory) throws Exception {
      this.id = id;
      storage =
          new StorageServer(
              id, directory.resolve(id.value()), 0, true, zookeeper, addresses, new ServerId("a"));
      storage.open(volume);
      host = storage.logIn("host at " + id);
      PeerCalls calls = peers.at(id);
      MovingCluster cluster = MovingCluster.this;
      catalogCache = new CatalogCache(zookeeper);
      catalogCache.start();
      repartitioner =
          new Repartitioner(
              new Repartitioner.Local(id, this, this),
              catalog,
              maps,
              new PlanRecords(zookeeper, InstantSource.system()),
              new Repartitioner.Servers(
                  calls,
                  cluster::members,
                  cluster::load,
                  cluster::isDraining,
                  diskClass -> Set.of(),
                  server -> 1),
              catalogCache,
              InstantSource.system());
      storage.throttle = repartitioner.resyncPace();
      reconciler =
          new Reconciler(
              new Reconciler.Local(
                  id,
                  () ->
                      new FreeSpace(
                          List.of(new Fullness(capacityBytes, capacityBytes - freeBytes())),
                          size -> true),
                  inputs -> {}),
              this,
              cluster,
              storage.replication,
              calls,
              repartitioner.orders(),
              Duration.ofHours(1));
    }

    private void start() {
      reconciler.listen();
      repartitioner.listen();
      repartitioner.start();
      reconciler.start();
    }

    /** Stops the server without telling the other. */
    void stop() {
      isGone = true;
      reconciler.close();
      repartitioner.close();
      catalogCache.close();
      storage.close();
    }

    /** Writes a unit that begins with a number. */
    void write(long unit, int value) {
      byte[] ones = new byte[UNIT];
      Arrays.fill(ones, (byte) 1);
      ByteBuf block = Unpooled.wrappedBuffer(ones).setInt(0, value);
      succeed(done -> host.write(unit * UNIT, block, 0, UNIT, done));
    }

    int read(long unit) {
      ByteBuf block = Unpooled.wrappedBuffer(new byte[512]);
      succeed(done -> host.read(unit * UNIT, block, 0, 512, done));
      return block.getInt(0);
    }

    void unmap(long unit) {
      succeed(done -> host.zero(unit * UNIT, UNIT, done));
    }

    void flush() {
      succeed(host::flush);
    }

    private static void succeed(Consumer<IoCompletion> request) {
      CompletableFuture<IoStatus> ended = new CompletableFuture<>();
      request.accept(ended::complete);
      assertThat(ended.join()).isEqualTo(IoStatus.OK);
    }

    long allocatedBytes() {
      return storage.store.allocatedBytes(volume.id());
    }

    private Member member() {
      return new Member(
          id,
          new UUID(0, 0),
          List.of("127.0.0.1:3260"),
          "",
          "",
          weight,
          Set.of(),
          "",
          Instant.EPOCH,
          Feature.abilities());
    }

    private ServerLoad load() {
      return new ServerLoad(
          id,
          Liveness.ALIVE,
          false,
          Set.of(),
          null,
          new Pressure(pressure, Map.of()),
          0,
          Instant.EPOCH);
    }

    @Override
    public Optional<HostedLineage> hosted(VolumeId lineage) {
      return allHosted().stream().filter(hosted -> hosted.spec().id().equals(lineage)).findAny();
    }

    @Override
    public List<HostedLineage> allHosted() {
      return isDeleted ? List.of() : List.of(storage.hosted());
    }

    @Override
    public long capacityBytes() {
      return capacityBytes;
    }

    @Override
    public long freeBytes() {
      return freeBytes - allocatedBytes();
    }
  }
}
