package io.sandrift.acceptance.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.FragileCluster;
import io.sandrift.acceptance.Loss;
import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Seeds;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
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
 * Snapshots of two volumes are taken under load while real servers are lost. Each shows one moment,
 * and every copy keeps showing it. The tests build on each other.
 *
 * <pre>
 * -Dsandrift.losses=40   how many; 3 by default
 * -Dsandrift.seed=N      the losses of an earlier run
 * </pre>
 */
@Tag("S12")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class SnapshotFaultsIT {

  private static final long SEED = Seeds.one();
  private static final int LOSSES = Integer.getInteger("sandrift.losses", 3);
  private static final List<Loss> KINDS =
      List.of(
          Loss.KILL,
          Loss.SIGSTOP,
          Loss.EMPTIED_DISK,
          Loss.CUT_FROM_PEERS,
          Loss.ORDERLY_STOP,
          Loss.FAILED_DISK);
  private static final List<String> VOLUMES = List.of("twice", "thrice");
  private static final Duration SOON = Duration.ofMinutes(2);
  private static final int KEPT = 5;
  private static final Random RANDOM = new Random(SEED);

  /** The images that were read first, by snapshot and volume. */
  private static final Map<String, Map<String, byte[]>> IMAGES = new LinkedHashMap<>();

  @TempDir static Path directory;
  private static FragileCluster cluster;
  private static Initiator initiator;
  private static WriteChain chain;
  private static int taken;

  @BeforeAll
  static void start() throws Exception {
    cluster = FragileCluster.start(directory);
    cluster.copies().createOneOfEachMode();
    cluster.copies().awaitWhole();
    Duration second = Duration.ofSeconds(1);
    initiator =
        new Initiator(
            InitiatorOptions.DEFAULT
                .withKeepAlive(second, second)
                .withTimeouts(SOON, InitiatorOptions.DEFAULT.loginTimeout(), SOON, SOON));
    chain = new WriteChain(Map.of("twice", open("twice"), "thrice", open("thrice")), SEED);
  }

  @AfterAll
  static void stop() throws Exception {
    try (FragileCluster servers = cluster;
        Initiator client = initiator;
        WriteChain load = chain) {
      if (servers != null) {
        servers.running().saveLogs(Path.of("target", "snapshot-faults"));
      }
    }
  }

  /**
   * The early snapshots give a piece such a long history that a resync must send it in several
   * parts.
   */
  @Test
  @Order(1)
  void aCutOverTwoVolumesShowsOneMoment() throws Exception {
    for (int i = 0; i < 24; i++) {
      chain.awaitMore(16);
      take(cluster.servers().get(i % 3), "early-" + i);
    }
    takeAndCheck(cluster.servers().get(0));
    IMAGES.put("early-3", publishAndRead(cluster.servers().get(0), "early-3"));
  }

  /** The lost server is itself taking a snapshot, and may be at any step of that. */
  @Test
  @Order(2)
  void snapshotsSurviveFailoversAndReachReturningReplicas() throws Exception {
    for (int i = 0; i < LOSSES; i++) {
      Loss loss = KINDS.get(i % KINDS.size());
      Server victim = cluster.servers().get(RANDOM.nextInt(3));
      Server survivor = cluster.others(victim).get(0);
      System.out.println(LocalTime.now() + " " + loss + " of " + victim.id());
      String doomed = "doomed-" + i;
      cluster.copies().awaitWhole();
      if (loss != Loss.SIGSTOP) {
        cluster.running().send(victim, "POST", "/v1/snapshots", names(doomed));
      }
      chain.awaitMore(1 + RANDOM.nextInt(8));
      loss.inflict(cluster, victim, false);
      boolean isReplaced = cluster.copies().awaitTakenOut(victim);
      if (isReplaced) {
        takeAndCheck(survivor);
        deleteSurplus(survivor);
        chain.awaitMore(20);
      }
      (isReplaced || loss != Loss.EMPTIED_DISK ? loss : Loss.KILL).repair(cluster, victim);
      takeAndCheck(survivor);
      cluster.copies().awaitWhole();
      assertAllCopiesShowThem();
    }
  }

  @Test
  @Order(3)
  void aSnapshotThatWasAnsweredSurvivesAPowerCutOfAll() throws Exception {
    // Durable writes after the snapshot would sync it, even if it had not been synced.
    cluster.copies().setWriteBack("twice");
    cluster.copies().awaitWhole();
    for (Server server : cluster.servers()) {
      cluster.disk(server).cacheWrites();
    }
    takeAndCheck(cluster.servers().get(0));
    chain.awaitMore(30);
    cluster.running().killAll();
    for (Server server : cluster.servers()) {
      cluster.disk(server).losePower(0.7, RANDOM);
      server.setVariable("SANDRIFT_BOOT_ID", "after-the-power-cut");
    }
    cluster.running().restartAll();
    assertAllReadAsAtFirst();
    cluster.copies().awaitWhole();
    assertAllCopiesShowThem();
  }

  @Test
  @Order(4)
  void snapshotsMoveWithTheirOnlyCopy() throws Exception {
    Server first = cluster.servers().get(0);
    VOLUMES.forEach(volume -> call(first, "PATCH", "/v1/volumes/" + volume, Map.of("replicas", 1)));
    Awaitility.await()
        .atMost(SOON)
        .until(() -> cluster.copies().entries().stream().noneMatch(PartitionState::isReplicated));
    ServerId source = cluster.copies().entries().get(0).primary();
    call(first, "POST", "/v1/repartition/plans", Map.of("remove", List.of(source.value())));
    Awaitility.await()
        .atMost(SOON)
        .until(
            () ->
                cluster.copies().entries().stream()
                    .noneMatch(entry -> entry.replicas().contains(source)));
    assertAllReadAsAtFirst();
  }

  private static void takeAndCheck(Server server) throws Exception {
    chain.awaitMore(20);
    String name = "checked-" + ++taken;
    int least = chain.begun() - 1;
    take(server, name);
    int most = chain.begun();
    IMAGES.put(name, publishAndRead(server, name));
    chain.assertOneMoment(IMAGES.get(name), least, most);
  }

  private static void take(Server server, String name) {
    call(server, "POST", "/v1/snapshots", names(name));
  }

  private static Object names(String name) {
    return Map.of("names", VOLUMES.stream().map(volume -> volume + ":" + name).toList());
  }

  private static void deleteSurplus(Server server) {
    while (IMAGES.size() >= KEPT) {
      String name = List.copyOf(IMAGES.keySet()).get(RANDOM.nextInt(IMAGES.size()));
      IMAGES.remove(name);
      for (String volume : VOLUMES) {
        call(server, "DELETE", "/v1/snapshots/" + volume + ":" + name + "/target?force=true", null);
        call(server, "DELETE", "/v1/snapshots/" + volume + ":" + name, null);
      }
    }
  }

  private static Map<String, byte[]> publishAndRead(Server server, String name) throws IOException {
    Map<String, byte[]> images = new HashMap<>();
    for (String volume : VOLUMES) {
      call(server, "PUT", "/v1/snapshots/" + volume + ":" + name + "/target", null);
      images.put(volume, read(volume + ":" + name));
    }
    return images;
  }

  private static void assertAllReadAsAtFirst() throws IOException {
    for (String name : IMAGES.keySet()) {
      for (String volume : VOLUMES) {
        assertThat(Arrays.mismatch(read(volume + ":" + name), IMAGES.get(name).get(volume)))
            .as("first byte that differs in %s:%s", volume, name)
            .isEqualTo(-1);
      }
    }
  }

  private static void assertAllCopiesShowThem() throws Exception {
    Map<String, byte[]> all = new HashMap<>();
    IMAGES.forEach(
        (name, images) -> images.forEach((volume, image) -> all.put(volume + ":" + name, image)));
    // The files are copied while the servers change them, so one check may see a torn
    // state. Retrying is safe, because a wrong replica stays wrong.
    Awaitility.await()
        .atMost(Duration.ofSeconds(40))
        .pollInSameThread()
        .ignoreExceptions()
        .untilAsserted(() -> cluster.copies().assertAllHold(all));
  }

  private static byte[] read(String target) throws IOException {
    try (BlockDevice device = open(target)) {
      ByteBuffer image = ByteBuffer.allocate(ReplicaInspector.VOLUME_BYTES);
      device.read(0, image);
      return image.array();
    }
  }

  private static BlockDevice open(String target) {
    return Awaitility.await(target + " opens")
        .pollDelay(Duration.ZERO)
        .atMost(SOON)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> initiator.open(cluster.group().url(target)), device -> true);
  }

  /** Retries a request that is answered with 503, as a user would. */
  private static void call(Server server, String method, String path, Object body) {
    HttpResponse<String> answer =
        Awaitility.await(method + " " + path)
            .pollDelay(Duration.ZERO)
            .atMost(SOON)
            .until(
                () -> cluster.running().send(server, method, path, body).get(),
                response -> response.statusCode() != 503);
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
  }
}
