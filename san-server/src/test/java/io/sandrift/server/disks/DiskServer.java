package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.HostingServer;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.space.ClusterSpace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;

/** A server with a real {@link DiskService}, whose added disks are directories. */
@SuppressWarnings("try") // a test that is interrupted fails anyway
final class DiskServer implements AutoCloseable {
  static final Duration SOON = Duration.ofSeconds(60);
  static final Duration REBUILD_AFTER = Duration.ofMinutes(15);
  static final int PARTITIONS = 4;

  /** A disk takes so many stripe units, and a volume has twice as many. */
  static final int UNITS = 32;

  private static final int UNIT = 256 << 10;

  final ServerId id;
  final DiskRegistry registry;
  final Disks disks;
  final HostingServer hosting;
  final DiskAdmissionCheck arrivals;
  final DiskService service;

  private final Path root;
  private final Disk first;
  private final CatalogCache catalogCache;

  DiskServer(String name, Path directory, CuratorFramework zookeeper, HostingServer.Cluster cluster)
      throws Exception {
    id = new ServerId(name);
    root = directory.resolve(name + "-disks");
    Path data = Files.createDirectories(directory.resolve(name));
    StoreOptions options =
        new StoreOptions(
            (long) UNITS * UNIT,
            0,
            2,
            Duration.ofSeconds(15),
            1280 << 10,
            false,
            StoreOptions.DEFAULT.cache());
    registry = new DiskRegistry(zookeeper, id, () -> {});
    first = Disk.open(Disk.FIRST, data, options);
    disks = new Disks(id, first, registry, (spec, map, all) -> all, this::trashBytes);
    catalogCache = new CatalogCache(zookeeper);
    catalogCache.start();
    hosting = new HostingServer(id, disks, zookeeper, catalogCache, cluster, () -> false);
    DiskCounters counters = new DiskCounters(zookeeper, id, data);
    arrivals =
        new DiskAdmissionCheck(
            id, zookeeper, catalogCache, disks, counters, hosting.hosting, hosting.online);
    service =
        new DiskService(
            new DiskSetup(
                new UUID(1, 1),
                id,
                new UUID(2, 2),
                data,
                data.resolve("catalog"),
                root,
                options,
                REBUILD_AFTER,
                () -> false,
                () -> {}),
            disks,
            registry,
            counters,
            arrivals,
            hosting.hosting,
            hosting.online,
            new DiskService.ClusterState(
                () -> BalanceMode.FULL,
                lineage -> List.of(),
                () -> false,
                disk -> Activity.NONE,
                () -> BalanceState.EMPTY));
    service.openDisks();
    hosting.start();
  }

  static HostingServer.Cluster cluster(String... names) {
    Map<ServerId, Double> weights = new HashMap<>();
    List.of(names).forEach(name -> weights.put(new ServerId(name), 1.0));
    return new HostingServer.Cluster(
        new ConcurrentHashMap<>(),
        new PlacementCandidates(
            weights, false, Set.of(), FreeSpaceByClass.UNKNOWN, ClusterSpace.UNKNOWN),
        false);
  }

  /** Makes a volume with a copy at each server. */
  static Volume createVolume(CuratorFramework zookeeper, HostingServer.Cluster cluster) {
    return createVolume(zookeeper, cluster, "db");
  }

  static Volume createVolume(
      CuratorFramework zookeeper, HostingServer.Cluster cluster, String name) {
    int copies = cluster.places().weights().size();
    try (ZooKeeperVolumeCatalog catalog =
        new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC())) {
      Volume volume =
          catalog
              .create(
                  VolumeProperties.read(
                      new VolumeName(name),
                      JsonNodeFactory.instance
                          .objectNode()
                          .put("sizeBytes", 2 * UNITS * UNIT)
                          .put("stripeUnitBytes", UNIT)
                          .put("partitions", PARTITIONS)
                          .put("replicas", copies)))
              .volume();
      LineageSpec spec = LineageSpec.of(volume);
      new PartitionMaps(zookeeper)
          .findOrPlace(spec, () -> cluster.places().place(spec, copies, Map.of()));
      return volume;
    }
  }

  /** Returns the mount point. */
  Path addDisk(String name) throws Exception {
    Path mount = Files.createDirectories(root.resolve(name));
    service.add(List.of(mount), true, null, false);
    return mount;
  }

  DiskView status(String disk) {
    return service.statuses().stream()
        .filter(its -> its.name().equals(disk))
        .findAny()
        .orElseThrow();
  }

  /** The disk of each partition. */
  List<Integer> locations(Volume volume) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(disks.locationsOf(volume.lineage())::diskOf)
        .toList();
  }

  long bytesOn(int disk, Volume volume) {
    return disks.find(disk).orElseThrow().store().allocatedBytes(volume.lineage());
  }

  /** Writes the first units, and returns the last answer. */
  IoStatus write(Volume volume, int units) {
    InternalDisks.Disk session = logIn(volume);
    IoStatus status = IoStatus.OK;
    for (int unit = 0; unit < units && status == IoStatus.OK; unit++) {
      CompletableFuture<IoStatus> done = new CompletableFuture<>();
      session
          .device()
          .writeDurably(
              (long) unit * UNIT, Unpooled.wrappedBuffer(bytesOf(unit)), 0, UNIT, done::complete);
      status = done.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join();
    }
    session.release().run();
    return status;
  }

  void assertHas(Volume volume, int units) {
    InternalDisks.Disk session = logIn(volume);
    for (int unit = 0; unit < units; unit++) {
      byte[] bytes = new byte[UNIT];
      CompletableFuture<IoStatus> done = new CompletableFuture<>();
      session
          .device()
          .read((long) unit * UNIT, Unpooled.wrappedBuffer(bytes), 0, UNIT, done::complete);
      assertThat(done).succeedsWithin(SOON).isEqualTo(IoStatus.OK);
      assertThat(Arrays.equals(bytes, bytesOf(unit))).as("unit %d is as written", unit).isTrue();
    }
    session.release().run();
  }

  private InternalDisks.Disk logIn(Volume volume) {
    await().atMost(SOON).until(() -> hosting.hosting.awaitOnline(volume, SOON));
    return hosting.logIn(volume);
  }

  private static byte[] bytesOf(int unit) {
    byte[] bytes = new byte[UNIT];
    new Random(unit).nextBytes(bytes);
    return bytes;
  }

  @Override
  public void close() throws Exception {
    service.close();
    hosting.handOver();
    hosting.close();
    service.closeDisks();
    disks.first().stop();
    first.close();
    catalogCache.close();
    registry.close();
  }

  private long trashBytes(Disk disk) {
    return hosting == null ? 0 : hosting.online.trash().bytesOn(disk.store()::allocatedBytes);
  }
}
