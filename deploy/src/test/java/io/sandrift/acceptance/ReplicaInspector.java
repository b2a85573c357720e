package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;

/**
 * Inspects small replicated volumes of a running cluster: where their replicas are, and what the
 * replicas hold.
 */
public final class ReplicaInspector implements AutoCloseable {

  public static final int UNIT_BYTES = 256 << 10;
  public static final int PARTITIONS = 6;
  public static final int UNITS = 5 * PARTITIONS;
  public static final int VOLUME_BYTES = UNITS * UNIT_BYTES;

  private final RunningCluster cluster;
  private final CuratorFramework zookeeper;
  private final Map<String, Integer> wanted = new HashMap<>();
  private final Set<String> writeBack = new HashSet<>();

  public ReplicaInspector(RunningCluster cluster) {
    this.cluster = cluster;
    zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100));
    zookeeper.start();
  }

  /** Makes a volume whose writes continue on its last copy, so that faults reach that case. */
  public void createVolume(String name, int replicas) throws Exception {
    cluster.createVolume(
        name,
        Map.of(
            "sizeBytes",
            VOLUME_BYTES,
            "stripeUnitBytes",
            UNIT_BYTES,
            "partitions",
            PARTITIONS,
            "replicas",
            replicas,
            "minInSync",
            1));
    wanted.put(name, replicas);
  }

  /** Makes "twice" with two copies in the default mode, and "thrice" with three in write-back. */
  public void createOneOfEachMode() throws Exception {
    createVolume("twice", 2);
    createVolume("thrice", 3);
    setWriteBack("thrice");
  }

  public void setWriteBack(String volume) {
    setCacheMode(volume, CacheModes.WRITE_BACK);
    writeBack.add(volume);
  }

  public void setWriteThrough(String volume) {
    setCacheMode(volume, CacheModes.WRITE_THROUGH);
    writeBack.remove(volume);
  }

  /** Returns when all servers know of the change. */
  private void setCacheMode(String volume, String mode) {
    CacheModes.set(cluster.liveAdmin(), volume, mode);
    for (Server server : cluster.servers()) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.get(server, "/v1/volumes/" + volume).contains(mode));
    }
  }

  public boolean isWriteBack(String volume) {
    return writeBack.contains(volume);
  }

  public List<String> volumes() {
    return wanted.keySet().stream().sorted().toList();
  }

  /** Returns the partition entries of all volumes, always in the same order. */
  public List<PartitionState> entries() {
    return volumes().stream().flatMap(volume -> map(volume).entries().stream()).toList();
  }

  /** Whether every partition has all its copies in sync, by a set newer than any server's end. */
  public boolean areWhole() {
    return volumes().stream().allMatch(this::isWhole);
  }

  private boolean isWhole(String volume) {
    PartitionMap map = map(volume);
    return cluster.sets().isWhole(map)
        && map.entries().stream().allMatch(entry -> entry.inSync().size() >= wanted.get(volume));
  }

  public void awaitUnregistered(Server server) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> zookeeper.checkExists().forPath("/sandrift/servers/" + server.id()) == null);
  }

  public PartitionState firstEntryOf(String volume) {
    return map(volume).entry(0);
  }

  /** Returns the primary of a volume's first partition. */
  public Server primaryOf(String volume) {
    String id = map(volume).entry(0).primary().value();
    return cluster.servers().stream().filter(each -> each.id().equals(id)).findAny().orElseThrow();
  }

  public boolean isLedByItsFirstReplica(String volume) {
    return map(volume).entries().stream()
        .allMatch(entry -> entry.primary().equals(entry.replicas().get(0)));
  }

  public boolean sharesNoSet(ServerId server) {
    return entries().stream()
        .allMatch(entry -> entry.inSync().size() == 1 || !entry.inSync().contains(server));
  }

  public boolean hasALastCopy(ServerId server) {
    return entries().stream().anyMatch(entry -> entry.inSync().equals(List.of(server)));
  }

  /**
   * Waits until the server shares no replica set with others. Returns false if the server has
   * removed the others instead.
   */
  public boolean awaitTakenOut(Server server) {
    ServerId id = new ServerId(server.id());
    Awaitility.await(id + " is taken out")
        .atMost(Duration.ofMinutes(2))
        .until(() -> sharesNoSet(id));
    return !hasALastCopy(id);
  }

  public void awaitWhole() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(areWhole()).as("all in sync:%n%s", this).isTrue());
  }

  /**
   * Asserts, from the servers' files, that each in-sync replica has these bytes. No writes may run
   * meanwhile.
   *
   * @param images by the name of a volume or of a snapshot
   */
  public void assertAllHold(Map<String, byte[]> images) throws Exception {
    for (Server server : cluster.servers()) {
      Map<String, PartitionMap> maps = new HashMap<>();
      images.keySet().forEach(volume -> maps.put(volume, map(volume.split(":")[0])));
      Path snapshot = snapshot(cluster.dataOf(server));
      try (ExtentStore store = ExtentStore.open(snapshot, StoreOptions.DEFAULT)) {
        for (String volume : images.keySet()) {
          compare(server, store, volume, maps.get(volume), images.get(volume));
        }
      } finally {
        FaultyDisk.delete(snapshot);
      }
    }
  }

  private View view(String name, VolumeId id) {
    Lineage lineage = new Lineages(zookeeper, Clock.systemUTC()).read(id);
    return lineage
        .views()
        .get(
            name.contains(":")
                ? lineage.snapshotsOf(id).stream()
                    .filter(point -> name.endsWith(":" + point.name()))
                    .findAny()
                    .orElseThrow()
                    .number()
                : 0L);
  }

  private void compare(
      Server server, ExtentStore store, String volume, PartitionMap map, byte[] image)
      throws Exception {
    LineageStore extents = store.replica(map.volume(), UNIT_BYTES);
    View view = view(volume, map.volume());
    for (int unit = 0; unit < UNITS; unit++) {
      if (map.entry(unit % PARTITIONS).inSync().contains(new ServerId(server.id()))) {
        byte[] expected = Arrays.copyOfRange(image, unit * UNIT_BYTES, (unit + 1) * UNIT_BYTES);
        assertThat(Arrays.mismatch(read(extents, view, unit), expected))
            .as("first byte that differs at %s, in unit %d of %s", server.id(), unit, volume)
            .isEqualTo(-1);
      }
    }
  }

  private static byte[] read(LineageStore extents, View view, int unit) {
    byte[] bytes = new byte[UNIT_BYTES];
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    BlockRequest read =
        new BlockRequest(
            BlockRequest.Operation.READ,
            unit,
            0,
            Unpooled.wrappedBuffer(bytes),
            0,
            UNIT_BYTES,
            (request, status) -> ended.complete(status));
    read.setView(view);
    extents.submit(read);
    assertThat(ended.join()).isEqualTo(IoStatus.OK);
    return bytes;
  }

  /**
   * Copies a store in reverse order of names, so that a file is copied before the files that it
   * refers to: synced, index, extents.
   */
  private static Path snapshot(Path data) throws IOException {
    Path store = data.resolve("store");
    Path snapshot = Path.of(data + "-snapshot");
    try (Stream<Path> paths = Files.walk(store)) {
      for (Path file :
          paths
              .filter(path -> Files.isRegularFile(path) && !path.toString().endsWith(".so"))
              .sorted(Comparator.reverseOrder())
              .toList()) {
        Path copy = snapshot.resolve(store.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
    // A server that simulates reboots records another boot. The copy would then be opened as after
    // a power cut, and its log replayed over newer cached writes.
    new RunRecord(new SystemFiles(), snapshot.resolve("run")).noteRunning();
    return snapshot;
  }

  private PartitionMap map(String volume) {
    return new PartitionMaps(zookeeper).find(new VolumeName(volume)).orElseThrow();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (String volume : volumes()) {
      PartitionMap map = map(volume);
      for (int i = 0; i < map.size(); i++) {
        text.append("%s (%s) %d: %s%n".formatted(volume, map.volume(), i, map.entry(i)));
      }
    }
    return text.toString();
  }

  @Override
  public void close() {
    zookeeper.close();
  }
}
