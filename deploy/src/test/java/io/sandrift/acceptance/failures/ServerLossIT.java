package io.sandrift.acceptance.failures;

import static io.sandrift.acceptance.RawLogin.keys;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.FragileCluster;
import io.sandrift.acceptance.Loss;
import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Seeds;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real servers are lost under load, and no initiator sees an error or a wrong byte. Pauses are
 * printed, not asserted. The servers' logs are left in {@code target/server-loss}.
 *
 * <pre>
 * -Dsandrift.losses=200            how many; one of each kind by default
 * -Dsandrift.proofs=true          all nine kinds, instead of five
 * -Dsandrift.seed=N                the losses of an earlier run
 * -Dsandrift.kinds=KILL,SIGSTOP    only these of {@link Loss}
 * -Dsandrift.write-through=true    no volume has a write cache during the losses
 * -Dsandrift.timeout=20            seconds that a step may take; 90 by default
 * </pre>
 */
@Tag("S12")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ServerLossIT {

  private static final long SEED = Seeds.one();
  private static final int LOSSES = Integer.getInteger("sandrift.losses", kinds().size());
  private static final Path LOGS = Path.of("target", "server-loss");
  private static final int GRAIN_BYTES = 64 << 10;

  @TempDir static Path directory;
  private static FragileCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = FragileCluster.start(directory.resolve("three"));
    cluster.running().sandrift("policy", "set", "default", "round-robin");
    cluster.copies().createOneOfEachMode();
  }

  @AfterAll
  static void stop() throws Exception {
    try (FragileCluster three = cluster) {
      if (three != null) {
        three.running().saveLogs(LOGS);
      }
    }
  }

  @Test
  @Order(0)
  void aServerAnswersReadsFromItsSecondariesWhileAnotherWrites() throws Exception {
    RunningCluster running = cluster.running();
    running.createVolume("local", Map.of("sizeBytes", 6 << 20, "partitions", 6, "replicas", 3));
    DeviceUrl url = DeviceUrl.parse(running.server(1).url("local"));
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice reader = initiator.open(url);
        BlockDevice writer = initiator.open(url)) {
      for (int round = 1; round <= 3; round++) {
        byte[] written = new byte[4096];
        Arrays.fill(written, (byte) round);
        for (long unit = 0; unit < 6; unit++) {
          writer.write(unit << 20, ByteBuffer.wrap(written));
          writer.write((unit << 20) + GRAIN_BYTES, ByteBuffer.wrap(written));
        }
        for (int i = 0; i < 120; i++) {
          ByteBuffer read = ByteBuffer.allocate(4096);
          reader.read((long) (i % 6) << 20, read);
          assertThat(read.array()).isEqualTo(written);
        }
        running.sandrift("snapshot", "create", "local:round-" + round);
      }

      for (Server server : cluster.servers()) { // at least one has neither session
        JsonNode shown = new ObjectMapper().readTree(running.get(server, "/v1/volumes/local"));
        assertThat(shown.required("localShare").asDouble())
            .as("a third are a server's primaries")
            .isStrictlyBetween(0.6, 1.0);
      }
    }
  }

  @Test
  @Order(1)
  void afterAPowerCutOfAllServersFlushedDataSurviveAndReplicasAreEqual() throws Exception {
    Random random = new Random(SEED);
    cluster.copies().awaitWhole();
    for (Server server : cluster.servers()) {
      cluster.disk(server).cacheWrites();
    }
    try (MixedLoad load = new MixedLoad(cluster, random.nextLong())) {
      load.start();
      load.awaitRequests(load.sessions(), 25);
      load.stopSyncing();
      load.sessions().forEach(LoadSession::flush);
      load.awaitRequests(load.sessions(), 10);
      // The syncs of durable writes would leave the power cut nothing to take.
      load.awaitRequests(load.keepOnlyWriteBack(), 10);

      cluster.running().killAll();
      load.losePower();
      int undonePages = losePower(random);
      cluster.running().restartAll();

      load.logIn();
      Map<String, byte[]> images = load.readAll();
      cluster.copies().awaitWhole();
      cluster.copies().assertAllHold(images);
      System.out.println("the power cut undid " + undonePages + " pages");
    }
  }

  /** Each step has a deadline of its own. */
  @Test
  @Order(2)
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  @Tag("gate")
  void lossesCostNoErrorAndNoByte() throws Exception {
    if (Boolean.getBoolean("sandrift.write-through")) {
      cluster.copies().setWriteThrough("thrice");
    }
    try (MixedLoad load = new MixedLoad(cluster, SEED)) {
      load.start();
      load.hold();
      LossDriver driver = new LossDriver(cluster, load, kinds(), SEED);
      try {
        for (int i = 0; i < LOSSES; i++) {
          driver.loseOne();
        }
      } finally {
        System.out.print(driver.report());
      }
      assertThat(driver.lastCopies())
          .as("losses that I/O had to sit out")
          .isLessThanOrEqualTo((LOSSES + 1) / 3);
    }
  }

  @Test
  @Order(3)
  void aPreemptionEndsThoughTheVictimsReadWaitsForADiskThatHangs() throws Exception {
    String register = "5f 06 00 00 00 00 00 00 18 00";
    String preemptAndAbort = "5f 05 01 00 00 00 00 00 18 00";
    String write = "2a 00 00 00 00 00 00 00 01 00";
    String verify = "2f 00 00 00 00 00 00 00 01 00";
    RunningCluster running = cluster.running();
    running.createVolume(
        "fenced", Map.of("sizeBytes", 1 << 20, "partitions", 1, "replicas", 3, "multipath", true));
    running.awaitWhole("fenced");
    Server hung = cluster.copies().primaryOf("fenced");
    Server other = cluster.others(hung).get(0);
    try (RawLogin survivor = logIn(other, "survivor");
        RawLogin victim = logIn(hung, "victim")) {
      untilGood(survivor, register, keys(0, 1));
      untilGood(victim, register, keys(0, 2));
      untilGood(victim, write, new byte[512]);
      cluster.disk(hung).slowDown(); // so that nothing is cached
      cluster.disk(hung).hang();
      victim.begin(verify, new byte[0]);
      Awaitility.await("another server leads")
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.copies().primaryOf("fenced") != hung);

      untilGood(survivor, preemptAndAbort, keys(1, 2));
    } finally {
      cluster.disk(hung).repair();
    }
  }

  @Test
  @Order(4)
  void aServerWhoseDiskHangsIsShownAsFailedAndGetsNoNewPartitions() throws Exception {
    RunningCluster running = cluster.running();
    Server hung = running.server(2);
    cluster.copies().awaitWhole();
    try (MixedLoad load = new MixedLoad(cluster, SEED)) {
      load.start();
      cluster.disk(hung).hang();
      for (Server server : cluster.servers()) {
        load.await(server.id() + " hears of it", () -> seesAsStalled(server, hung));
      }

      running.sandrift("volume", "create", "later", "--size", "1GiB", "--replicas", "2");

      running.awaitOutput("volume show later", "Copies +2/2", Duration.ofMinutes(1));
      running.awaitOutput("cluster status", "server-2 +failed", Duration.ofMinutes(1));
      running.awaitOutput("cluster alerts", "DiskHung.*server-2", Duration.ofMinutes(1));
    } finally {
      cluster.disk(hung).repair();
    }
  }

  @Test
  @Order(5)
  void aVolumeCreatedJustAfterAServerDiedIsPlacedOnTheOthers() throws Exception {
    RunningCluster running = cluster.running();
    cluster.copies().awaitWhole();
    running.server(3).kill();

    String create = "volume create just-after --size 1GiB --replicas 2 --admin ";
    Sandrift.call((create + running.server(1).admin()).split(" ")).expectSuccess();

    running.awaitOutput("volume show just-after", "Copies +2/2", Duration.ofSeconds(30));
  }

  private static RawLogin logIn(Server server, String host) throws Exception {
    return RawLogin.to(
        server.portal(), new VolumeName("fenced").targetName(), "iqn.2026-11.org.example:" + host);
  }

  /** Repeats a command after unit attentions and BUSY. */
  private static void untilGood(RawLogin login, String cdb, byte[] data) {
    Awaitility.await(cdb)
        .atMost(Duration.ofMinutes(1))
        .until(() -> login.command(cdb, data), "00"::equals);
  }

  private static boolean seesAsStalled(Server viewer, Server server) throws Exception {
    JsonNode load = new ObjectMapper().readTree(cluster.running().get(viewer, "/v1/load"));
    for (JsonNode each : load.required("servers")) {
      if (each.required("server").asText().equals(server.id())) {
        return each.path("storeStalled").asDouble() == 1;
      }
    }
    return false;
  }

  /**
   * One disk loses all unsynced pages, and each other disk a different part of them. Returns the
   * number of lost pages.
   */
  private static int losePower(Random random) throws IOException {
    List<Double> shares = new ArrayList<>(List.of(1.0, 0.7, 0.3));
    Collections.shuffle(shares, random);
    int pages = 0;
    for (Server server : cluster.servers()) {
      pages += cluster.disk(server).losePower(shares.remove(0), random);
      server.setVariable("SANDRIFT_BOOT_ID", "after-the-power-cut");
    }
    return pages;
  }

  private static List<Loss> kinds() {
    String named = System.getProperty("sandrift.kinds");
    // Each of the other kinds has a further system test.
    List<Loss> sample =
        List.of(
            Loss.KILL,
            Loss.CUT_FROM_PEERS_AND_ZOOKEEPER,
            Loss.FULL_DISK,
            Loss.FAILED_DISK,
            Loss.HUNG_DISK);
    return named == null
        ? Proofs.sampleOrAll(sample, List.of(Loss.values()))
        : Stream.of(named.split(",")).map(Loss::valueOf).toList();
  }
}
