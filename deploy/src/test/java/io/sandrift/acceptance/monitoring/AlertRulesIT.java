package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.sandrift.acceptance.BitRot;
import io.sandrift.acceptance.FaultyDisk;
import io.sandrift.acceptance.LoadSensorOptions;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.client.ScsiException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each shipped alert rule fires in a real Prometheus when a real cluster has that trouble. The
 * tests run from mild to fatal, so that none has to wait for a recovery.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AlertRulesIT {

  private static final Duration SOON = Duration.ofMinutes(2);
  private static final int MIB = 1 << 20;
  private static final int CAPACITY = 64 * MIB;

  private static final List<String> COLLECTING = List.of("MemoryShort");
  private static final List<String> ROTTEN = List.of("BlocksDamaged", "ChecksumErrors");
  private static final List<String> DIFFERING = List.of("CopiesDiffered");
  private static final List<String> BACKUPS_LOST = List.of("CriticalAlert", "WarningAlert");
  private static final List<String> SLOW = List.of("LatencyHigh", "Imbalanced");
  private static final List<String> HUNG = List.of("StoreStalled");
  private static final List<String> LAGGING = List.of("FlushSlow");
  private static final List<String> GROWING = List.of("StoreFullSoon");
  private static final List<String> FULL = List.of("Overcommitted", "StoreFilling", "StoreFull");
  private static final List<String> SERVER_LOST =
      List.of(
          "ServerDown",
          "VolumeUnreachable",
          "WritesWaiting",
          "CopiesMissing",
          "RebuildStalled",
          "ScheduleFailing");
  private static final List<String> ZOOKEEPER_LOST = List.of("ZooKeeperAway", "ServerSuspect");
  private static final List<String> ZOOKEEPER_RESTORED = List.of("CatalogOutdated");

  /** No outage here saturates a server reliably, so alerts-test.yaml tests its rule. */
  private static final List<String> SIMULATED = List.of("Saturated");

  private static final byte[] DATA = new byte[MIB];
  private static final Map<String, FaultyDisk> disks = new HashMap<>();

  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static RunningPrometheus prometheus;
  private static Initiator initiator;

  @BeforeAll
  static void start() throws Exception {
    new Random(1).nextBytes(DATA);
    Path library = FaultyDisk.compile(directory);
    for (String id : List.of("server-1", "server-2", "server-3")) {
      disks.put(id, new FaultyDisk(library, directory.resolve(id)));
    }
    cluster =
        RunningCluster.startCuttable(
            List.of("-Dsandrift.hurry-alerts=true", LoadSensorOptions.REAL),
            id -> disks.get(id).environment(),
            3,
            directory,
            "--store-capacity",
            CAPACITY + "B",
            "--store-overcommit",
            "100",
            "--load-knee",
            "4");
    run("balance set off"); // or the planner would relieve the slow disk and the full store
    prometheus =
        new RunningPrometheus(
            directory.resolve("prometheus"),
            cluster.servers().stream().map(Server::admin).toList());
    initiator = new Initiator(InitiatorOptions.DEFAULT);
    await().atMost(SOON).ignoreExceptions().until(() -> prometheus.serversUp() == 3);
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster servers = cluster;
        RunningPrometheus watcher = prometheus;
        Initiator hosts = initiator) {
      servers.killAll();
    }
  }

  @Test
  @Order(0)
  void everyRuleHasAnOutageHere() throws Exception {
    assertThat(
            new YAMLMapper().readTree(RunningPrometheus.RULES.toFile()).findValuesAsText("alert"))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(
                    COLLECTING,
                    ROTTEN,
                    DIFFERING,
                    BACKUPS_LOST,
                    SLOW,
                    SIMULATED,
                    HUNG,
                    LAGGING,
                    GROWING,
                    FULL,
                    SERVER_LOST,
                    ZOOKEEPER_LOST,
                    ZOOKEEPER_RESTORED)
                .flatMap(List::stream)
                .map(name -> "Sandrift" + name)
                .toList());
  }

  @Test
  @Order(1)
  void aServerDoesLittleButCollectGarbage() throws Exception {
    awaitSilence(COLLECTING);
    Path script = Files.writeString(directory.resolve("collect"), "GC.run\n".repeat(20));
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    awaitFiring(
        COLLECTING,
        SOON,
        () ->
            Tool.run(SOON, jcmd, Long.toString(cluster.server(1).pid()), "-f", script.toString())
                .expectSuccess());
  }

  @Test
  @Order(2)
  void aBlockRotsInTheOnlyCopy() throws Exception {
    awaitSilence(ROTTEN);
    try (BlockDevice volume = single("rotten", MIB)) {
      volume.write(0, ByteBuffer.wrap(DATA));
      volume.flush();
    }
    assertThat(BitRot.flip(cluster.dataOf(holderOf("rotten")), DATA, 0)).isTrue();
    run("store scrub --no-wait");
    awaitFiring(ROTTEN);
    cluster.awaitOutput(
        "cluster alerts", "ChecksumErrors.*disk " + holderOf("rotten").id() + ":data-dir", SOON);
  }

  @Test
  @Order(8)
  void aPlatformsTokenExpires() throws Exception {
    run("user create pve --role admin --prefix pve- --expires 1s");
    cluster.awaitOutput("cluster alerts", "TokenExpired +critical.*user pve", SOON);
  }

  @Test
  @Order(2)
  void aCopyChangesWithItsChecksum() throws Exception {
    awaitSilence(DIFFERING);
    byte[] data = new byte[MIB];
    new Random(2).nextBytes(data);
    cluster.createVolume("split", Map.of("sizeBytes", MIB, "partitions", 1, "replicas", 2));
    cluster.awaitWhole("split");
    try (BlockDevice volume = open("split")) {
      volume.write(0, ByteBuffer.wrap(data));
    }
    BitRot.flipUnnoticed(cluster.dataOf(holderOf("split")), data, 0);
    run("store scrub --no-wait");

    awaitFiring(DIFFERING);
    run("volume delete split --yes --force --now");
  }

  @Test
  @Order(2)
  void aBackupTargetDisappears() throws Exception {
    assertThat(prometheus.firing()).doesNotContain("CriticalAlert");
    Path target = Files.createDirectory(directory.resolve("nas"));
    run("backup target add nas file://" + target + " --no-encryption");
    try (BlockDevice volume = single("saved", MIB)) {
      volume.write(0, ByteBuffer.wrap(DATA, 0, 512));
    }
    run("backup create saved --to nas");
    FaultyDisk.delete(target.resolve("data"));
    Sandrift.runHere(cluster.liveAdmin(), 1, "backup verify nas");
    Files.move(target, directory.resolve("unmounted"));

    single("unsaved", MIB).close();
    run("backup schedule unsaved --to nas --every 1h --keep 1");

    awaitFiring(BACKUPS_LOST);
  }

  @Test
  @Order(3)
  void aSlowDiskUnderLoadFiresItsAlert() throws Exception {
    awaitSilence(SLOW);
    try (BlockDevice volume = single("slow", MIB)) {
      volume.write(0, ByteBuffer.allocate(MIB).put(0, DATA, 4096, MIB - 4096));
      FaultyDisk disk = disks.get(holderOf("slow").id());
      disk.slowDown();
      try {
        awaitFiring(SLOW, SOON, () -> readInParallel(volume));
      } finally {
        disk.repair();
      }
    }
  }

  @Test
  @Order(3)
  void aDiskIsSlowToSync() throws Exception {
    awaitSilence(LAGGING);
    try (BlockDevice volume = single("lagging", MIB)) {
      FaultyDisk disk = disks.get(holderOf("lagging").id());
      disk.delaySyncs();
      try {
        awaitFiring(LAGGING, SOON, () -> volume.write(0, ByteBuffer.wrap(DATA)));
      } finally {
        disk.repair();
      }
    }
  }

  @Test
  @Order(4)
  void aDiskHangsDuringAFlush() throws Exception {
    awaitSilence(HUNG);

    cluster.createVolume("hung", 1, 1, "cacheMode", "write-back");
    try (BlockDevice volume = open("hung")) {
      // Writes are durable until the server has marked its cache as used.
      for (int at = 0; at < MIB; at += MIB / 16) {
        volume.write(at, ByteBuffer.wrap(DATA, 0, MIB / 16));
      }
      volume.write(0, ByteBuffer.wrap(DATA));
      FaultyDisk disk = disks.get(holderOf("hung").id());
      disk.hang();
      CompletableFuture<Void> flushed = volume.flushAsync();
      try {
        awaitFiring(HUNG);
      } finally {
        disk.repair();
      }
      flushed.exceptionally(failure -> null).join();
    }
  }

  @Test
  @Order(5)
  @EnabledIfSystemProperty(
      named = "sandrift.forecast",
      matches = "true",
      disabledReason = "a forecast takes five minutes")
  void aVolumeGrowsSteadily() throws Exception {
    awaitSilence(GROWING);
    cluster.createVolume(
        "growing", Map.of("sizeBytes", 52 * MIB, "partitions", 1, "stripeUnitBytes", 1 << 16));
    AtomicInteger units = new AtomicInteger();
    try (BlockDevice volume = open("growing")) {
      awaitFiring(
          GROWING,
          Duration.ofMinutes(12),
          () -> {
            volume.write((long) units.getAndIncrement() << 16, ByteBuffer.wrap(DATA, 0, 1 << 16));
            Thread.sleep(500);
          });
    } finally {
      // Beside the other tests' volumes, it can keep a store nearly full.
      run("volume delete growing --yes --force");
    }
  }

  @Test
  @Order(6)
  void aStoreFillsUp() throws Exception {
    awaitSilence(FULL);
    try (BlockDevice volume = single("large", 4 * CAPACITY)) {
      for (int at = 0; at < CAPACITY; at += MIB) {
        volume.write(at, ByteBuffer.wrap(DATA));
      }
    } catch (ScsiException full) {
      // The other volumes have taken some of the space.
    }
    try {
      awaitFiring(FULL);
    } finally {
      run("volume delete large --yes --force");
    }
  }

  @Test
  @Order(7)
  void aServerIsKilled() throws Exception {
    awaitSilence(List.of("StoreFilling", "StoreFull"));
    single("only", MIB).close();
    cluster.createVolume(
        "strict", Map.of("sizeBytes", MIB, "partitions", 16, "replicas", 2, "minInSync", 2));
    cluster.awaitWhole("strict");
    awaitSilence(SERVER_LOST);
    Server lost = holderOf("only");
    lost.kill();
    try {
      run("snapshot schedule only --every 1h --keep 1");
      awaitFiring(SERVER_LOST);
    } finally {
      lost.restart();
    }
  }

  @Test
  @Order(8)
  void zooKeeperStops() throws Exception {
    awaitSilence(ZOOKEEPER_LOST);
    cluster.zookeeper().stop();
    awaitFiring(ZOOKEEPER_LOST);
    cluster.zookeeper().restart();
    cluster.awaitOutput("cluster status -o json", "\"connected\" *: *true", SOON);
    awaitSilence(ZOOKEEPER_LOST);
  }

  @Test
  @Order(9)
  void zooKeeperIsRestoredFromABackup() throws Exception {
    awaitSilence(ZOOKEEPER_RESTORED);
    try (BlockDevice volume = single("gone", MIB)) {
      volume.write(0, ByteBuffer.wrap(DATA));
    }
    run("snapshot create gone:old");
    Path live = cluster.zookeeper().getTempDirectory().toPath();
    Path backup = directory.resolve("backup");
    Tool.run(SOON, "cp", "-a", live.toString(), backup.toString()).expectSuccess();
    run("volume delete gone --yes --force");
    single("later", MIB).close();
    for (Server server : cluster.servers()) {
      server.terminate();
    }
    cluster.zookeeper().stop();
    FaultyDisk.delete(live);
    Tool.run(SOON, "cp", "-a", backup.toString(), live.toString()).expectSuccess();
    cluster.zookeeper().restart();
    cluster.launchAll();
    awaitFiring(ZOOKEEPER_RESTORED);
  }

  private static void readInParallel(BlockDevice volume) {
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int block = 0; block < 64; block++) {
      reads.add(volume.readAsync(block * 4096L, ByteBuffer.allocate(4096)));
    }
    reads.forEach(CompletableFuture::join);
  }

  /** Creates a volume whose only copy is at one server, and mounts it. */
  private static BlockDevice single(String name, int sizeBytes) throws Exception {
    cluster.createSingleCopy(name, sizeBytes, 1);
    return open(name);
  }

  private static BlockDevice open(String name) throws IOException {
    return initiator.open(DeviceUrl.parse(cluster.server(1).url(name)));
  }

  private static Server holderOf(String volume) throws Exception {
    String map = cluster.get(cluster.server(1), "/v1/volumes/" + volume + "/map");
    String holder = new ObjectMapper().readTree(map).at("/partitions/0/inSync/0").asText();
    return cluster.servers().stream()
        .filter(each -> each.id().equals(holder))
        .findAny()
        .orElseThrow();
  }

  private static void run(String command) {
    Sandrift.runHere(cluster.liveAdmin(), 0, command);
  }

  private static void awaitSilence(List<String> rules) {
    await()
        .atMost(SOON)
        .untilAsserted(() -> assertThat(prometheus.firing()).doesNotContainAnyElementsOf(rules));
  }

  private static void awaitFiring(List<String> rules) {
    awaitFiring(rules, SOON, () -> {});
  }

  /** Repeats the cause until each of the rules has fired. */
  private static void awaitFiring(List<String> rules, Duration limit, ThrowingRunnable cause) {
    Set<String> fired = new HashSet<>();
    await()
        .atMost(limit)
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(
            () -> {
              cause.run();
              fired.addAll(prometheus.firing());
              assertThat(fired).containsAll(rules);
            });
  }
}
