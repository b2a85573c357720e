package io.sandrift.acceptance.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.FaultyDisk;
import io.sandrift.acceptance.LoadSensorOptions;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Limits and diagnoses on two servers. The causes that need a quiet machine, and how exact limits
 * are, are left to deploy/bench/qos.
 */
@Tag("S11")
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("long")
class QosIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MIB = 1 << 20;

  @TempDir static Path directory;
  private static final Map<String, FaultyDisk> disks = new HashMap<>();
  private static RunningCluster cluster;
  private static Initiator initiator;

  private final List<BlockDevice> devices = new ArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    Path home = directory.toRealPath();
    Path library = FaultyDisk.compile(home);
    for (String id : List.of("server-1", "server-2")) {
      disks.put(id, new FaultyDisk(library, home.resolve(id)));
    }
    cluster =
        RunningCluster.startCuttable(
            List.of(LoadSensorOptions.REAL), id -> disks.get(id).environment(), 2, home);
    initiator = new Initiator(InitiatorOptions.DEFAULT);
    for (Server server : cluster.servers()) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(
              () -> JSON.readTree(cluster.get(server, "/v1/load")).findValuesAsText("liveness"),
              List.of("alive", "alive")::equals);
    }
    sandrift(0, "balance set off"); // or the planner would move the volumes off the slow disk
    volume("db");
    volume("batch");
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      initiator.close();
      cluster.killAll();
      cluster.close();
    }
  }

  @AfterEach
  void repair() throws Exception {
    List<Throwable> beforeClosing = List.copyOf(failures);
    cluster.delayLinks(Duration.ZERO);
    for (FaultyDisk disk : disks.values()) {
      disk.repair();
    }
    devices.forEach(BlockDevice::close);
    assertThat(beforeClosing).isEmpty();
  }

  @Test
  void aMountedVolumeTakesTheLimitsOfItsNewClass() throws Exception {
    volume("demoted");
    read("demoted", 1, 1, 0);
    sandrift(0, "volume limit --service-class copper --max-iops 2k");

    sandrift(0, "volume set demoted --service-class copper");

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              assertThat(
                      cluster.get(cluster.server(1), "/metrics")
                          + cluster.get(cluster.server(2), "/metrics"))
                  .contains("sandrift_volume_max_iops{volume=\"demoted\"} 2000");
              assertThat(
                      JSON.readTree(cluster.get(cluster.server(1), "/v1/policies"))
                          .at("/volumeCounts/copper")
                          .asInt())
                  .isEqualTo(1);
            });
  }

  @Test
  void aLimitThatIsSetUnderLoadHoldsOverBothServersAndIsNamed() throws Exception {
    volume("limited");
    read("limited", 1, 16, 0);
    read("limited", 2, 16, 0);

    sandrift(0, "volume limit limited --max-iops 100");

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              JsonNode why = why("limited");
              assertThat(why.path("cause").asText()).isEqualTo("limit");
              assertThat(why.at("/use/iops").asInt()).isBetween(75, 125);
            });
    awaitSaid("volume show limited", "waiting for the limit");
    assertThat(cluster.get(cluster.server(2), "/metrics"))
        .contains("sandrift_volume_max_iops{volume=\"limited\"} 100");
  }

  @Test
  void aClassLimitsItsVolumesAtEveryServer() throws Exception {
    volume("bronze");
    read("bronze", 2, 16, 0);

    sandrift(
        0,
        "volume limit --service-class bronze --max-iops 20 --max-bandwidth 10MB/S --burst 1.1X:1M");

    awaitSaid("volume limit bronze", "20 (from class bronze)", "1.1x:60s", "waiting for the limit");
    assertThat(sandrift(0, "volume limit")).contains("bronze", "10MB/s");
    sandrift(0, "volume limit --service-class bronze --clear");
    assertThat(sandrift(0, "volume limit")).doesNotContain("bronze");
  }

  @Test
  void mistakesAreAnsweredWithWhatToType() {
    assertThat(sandrift(2, "volume limit db --max-bandwidth fast")).contains("such as 200MiB/s");
    assertThat(sandrift(2, "volume limit db --burst twice")).contains("such as 2x:60s");
    assertThat(sandrift(2, "volume limit --service-class db --max-iops 10 --min-iops 20"))
        .contains("lower --min-iops");
    assertThat(sandrift(2, "volume limit --max-iops 10")).contains("--service-class");
  }

  @Test
  void aHostThatSendsLittleIsNamed() throws Exception {
    read("db", 1, 1, 100);

    awaitSaid("volume why db --seconds 1", "% host", "too few commands in flight: 1.0");
  }

  @Test
  void aSlowDiskIsNamed() throws Exception {
    disks.get("server-2").slowDown();
    read("db", 1, 8, 0);

    awaitCause("disk", "server-2");
  }

  @Test
  void aBusyNeighbourIsNamed() throws Exception {
    disks.get("server-2").slowDown();
    read("batch", 2, 16, 0);
    read("db", 1, 2, 0);

    awaitCause("neighbour", "batch");
  }

  @Test
  void aSlowNetworkIsNamed() throws Exception {
    read("db", 1, 1, 0);
    cluster.delayLinks(Duration.ofMillis(25));

    awaitCause("network", "server-1 and server-2");
  }

  /**
   * Full of data, in a class of its name, with a partition at each server and no second copy to
   * read.
   */
  private static void volume(String name) throws Exception {
    cluster.createVolume(
        name,
        Map.of(
            "sizeBytes",
            2 * MIB,
            "partitions",
            2,
            "replicas",
            1,
            "multipath",
            true,
            "serviceClass",
            name));
    byte[] data = new byte[MIB];
    Arrays.fill(data, (byte) 1);
    try (BlockDevice device = open(name, 1)) {
      for (long i = 0; i < 2; i++) {
        device.write(i * MIB, ByteBuffer.wrap(data));
      }
    }
  }

  private static BlockDevice open(String volume, int server) throws IOException {
    return initiator.open(DeviceUrl.parse(cluster.server(server).url(volume)));
  }

  /** Reads from both partitions in turn, until the test ends. */
  private void read(String volume, int server, int depth, int pauseMillis) throws IOException {
    BlockDevice device = open(volume, server);
    devices.add(device);
    for (int i = 0; i < depth; i++) {
      readOn(
          device,
          0,
          CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, Runnable::run));
    }
  }

  private void readOn(BlockDevice device, long offset, Executor afterPause) {
    device
        .readAsync(offset, ByteBuffer.allocate(4096))
        .whenCompleteAsync(
            (done, failure) -> {
              if (failure == null) {
                readOn(device, MIB - offset, afterPause);
              } else {
                failures.add(failure);
              }
            },
            afterPause);
  }

  private static void awaitCause(String cause, String subject) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              JsonNode why = why("db");
              assertThat(
                      List.of(why.path("cause").asText(), why.at("/findings/0/subject").asText()))
                  .as("%s", why)
                  .containsExactly(cause, subject);
            });
  }

  private static void awaitSaid(String command, String... parts) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(sandrift(0, command)).contains(parts));
  }

  private static JsonNode why(String volume) throws Exception {
    return JSON.readTree(
        cluster
            .send(cluster.server(1), "GET", "/v1/volumes/" + volume + "/why?seconds=1", null)
            .get()
            .body());
  }

  private static String sandrift(int exitCode, String command) {
    return Sandrift.runHere(cluster.server(1).admin(), exitCode, command);
  }
}
