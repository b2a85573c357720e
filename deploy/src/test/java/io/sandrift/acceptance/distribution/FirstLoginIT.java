package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.HomeServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which logins give a new volume a home server. No host is on a server's own machine. */
@Tag("S3")
@Tag("long")
class FirstLoginIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final long BYTES = 12 << 20;
  private static final int GUESTS = 20;

  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static CuratorFramework zookeeper;
  private final List<Initiator> initiators = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(3, directory);
    zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100));
    zookeeper.start();
  }

  @AfterAll
  static void stop() throws Exception {
    zookeeper.close();
    cluster.close();
  }

  @AfterEach
  void logOut() {
    initiators.forEach(Initiator::close);
  }

  @Test
  void aVolumeThatAllowsOneInitiatorGetsItsHomeWhileTheHostWrites() throws Exception {
    String host = "iqn.2026-11.com.example:db1";
    create("db");
    cluster.sandrift("access", "close", "db");
    cluster.sandrift("access", "allow", "db", "--initiator", host);

    try (VerifiedLoad load = VerifiedLoad.spread(logIn("db", host), 12, Duration.ofMillis(20), 1)) {
      awaitHomeAtFirstLogin("db");

      cluster.awaitOutput(
          "session show " + session("db").path("id").asText(),
          "Data here +the server has all of the volume, and is the primary of 100 %",
          TIMEOUT);
      load.verify();
    }
  }

  @Test
  void guestsThatStartTogetherGetHomesOnAllServers() throws Exception {
    List<String> volumes = IntStream.range(0, GUESTS).mapToObj(n -> "guest-" + n).toList();
    List<Runnable> logins = new ArrayList<>();
    for (String volume : volumes) {
      create(volume);
      String initiator = attach(volume, "node1");
      logins.add(() -> logIn(volume, initiator));
    }

    logins.stream()
        .map(login -> CompletableFuture.runAsync(login, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);

    volumes.forEach(FirstLoginIT::awaitHomeAtFirstLogin);
    Map<ServerId, Long> homes =
        volumes.stream()
            .collect(
                Collectors.groupingBy(
                    volume -> HomeServer.of(partitions(volume)).orElseThrow(),
                    Collectors.counting()));
    assertThat(homes).hasSize(3);
    assertThat(homes.values()).allMatch(count -> count <= 2 * GUESTS / 3);
  }

  @Test
  void aVolumeWithTwoAttachmentsGetsNoHomeFromALogin() throws Exception {
    create("shared");
    String first = attach("shared", "node1");
    attach("shared", "node2");
    create("private");

    logIn("shared", first);
    logIn("private", attach("private", "node1"));

    awaitHomeAtFirstLogin("private");
    assertThat(gotHomeAtLogin("shared")).isFalse();
  }

  /** The planner gathers a local volume at its session sooner than any other. */
  @Test
  void aVolumeDoesNotFollowItsImport() throws Exception {
    cluster.createVolume(
        "imported", Map.of("sizeBytes", BYTES, "partitions", 12, "locality", "striped"));
    cluster.sandrift("volume", "set", "imported", "--locality", "local");
    byte[] image = new byte[(int) BYTES];
    new Random(1).nextBytes(image);
    Path file = Files.write(directory.resolve("disk.raw"), image);

    // It takes 48 s.
    CompletableFuture<String> running =
        CompletableFuture.supplyAsync(
            () ->
                io.sandrift.acceptance.Sandrift.runHere(
                    cluster.liveAdmin(),
                    0,
                    "volume import imported --rate 256KiB --state-dir %s --from %s"
                        .formatted(directory.resolve("state"), file)));
    running.join();

    assertThat(HomeServer.primaryCounts(partitions("imported"))).hasSize(3);
    assertThat(HomeServer.of(partitions("imported"))).isEmpty();
  }

  private static void create(String name) throws Exception {
    cluster.createVolume(
        name,
        Map.of("sizeBytes", BYTES, "partitions", 12, "replicas", 2, "cacheMode", "write-back"));
  }

  /** Returns the attachment's initiator name. */
  private static String attach(String volume, String host) throws Exception {
    return Json.MAPPER
        .readTree(cluster.sandrift("attachment", "create", volume, host, "--shared", "-o", "json"))
        .path("initiator")
        .asText();
  }

  /** Repeats the login until the servers know the volume's access list. */
  private BlockDevice logIn(String volume, String name) {
    Initiator initiator =
        new Initiator(InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName(name)));
    initiators.add(initiator);
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> initiator.open(DeviceUrl.parse(cluster.server(1).url(volume))), any -> true);
  }

  private static void awaitHomeAtFirstLogin(String volume) {
    await(volume + " is moved at its login").atMost(TIMEOUT).until(() -> gotHomeAtLogin(volume));
    await(volume + " is at its session's server")
        .atMost(TIMEOUT)
        .until(
            () ->
                HomeServer.primaryCounts(partitions(volume))
                    .keySet()
                    .equals(Set.of(new ServerId(session(volume).path("server").asText()))));
  }

  /** Only the log tells this from the planner's gathering, which begins later. */
  private static boolean gotHomeAtLogin(String volume) {
    return cluster.servers().stream()
        .anyMatch(server -> server.output().contains("Volume '" + volume + "' is empty, and gets"));
  }

  private static List<PartitionState> partitions(String volume) {
    return new PartitionMaps(zookeeper).find(new VolumeName(volume)).orElseThrow().entries();
  }

  private static JsonNode session(String volume) throws Exception {
    return Json.MAPPER
        .readTree(cluster.get(cluster.server(1), "/v1/sessions?volume=" + volume))
        .at("/sessions/0");
  }
}
