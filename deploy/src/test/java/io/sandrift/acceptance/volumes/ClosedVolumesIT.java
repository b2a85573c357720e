package io.sandrift.acceptance.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.BitRot;
import io.sandrift.acceptance.Metrics;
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
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests repairs, moves and recoveries of closed volumes; most volumes of a large cluster are
 * closed. Each test begins with all volumes closed, and continues from the state of the previous
 * test.
 */
@Tag("S11")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ClosedVolumesIT {
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final int UNIT_BYTES = 1 << 20;
  private static final int VOLUME_BYTES = 2 * UNIT_BYTES;

  @TempDir private static Path directory;
  private static RunningCluster cluster;
  private static Initiator initiator;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        RunningCluster.start(2, directory, "--volume-keep-open", "0", "--volume-close-after", "1s");
    initiator = new Initiator(InitiatorOptions.DEFAULT);
    run("volume create twice --size 2MiB --partitions 2 --replicas 2");
    run("volume create once --size 2MiB --partitions 2 --replicas 1");
    write(1, "twice", image(1));
    write(1, "once", image(2));
  }

  @BeforeEach
  void awaitAllClosed() {
    for (Server server : cluster.servers()) {
      if (server.isAlive()) {
        Awaitility.await()
            .atMost(SOON)
            .untilAsserted(
                () -> assertThat(Metrics.sum(server.admin(), "sandrift_volumes_open")).isZero());
      }
    }
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster servers = cluster;
        Initiator client = initiator) {
      servers.saveLogs(Path.of("target", "closed-volumes"));
    }
  }

  @Test
  @Order(1)
  void aScrubRepairsAPrimaryAndASecondary() throws Exception {
    // Each server is the primary of one of the two units.
    Path data = cluster.dataOf(cluster.server(2));
    assertThat(BitRot.flip(data, image(1), 0)).isTrue();
    assertThat(BitRot.flip(data, image(1), UNIT_BYTES)).isTrue();

    run("store scrub --rate 1GiB");

    assertThat(BitRot.isWhole(data, image(1), 0)).isTrue();
    assertThat(BitRot.isWhole(data, image(1), UNIT_BYTES)).isTrue();
  }

  @Test
  @Order(2)
  void aDrainMovesUnreplicatedPartitions() throws Exception {
    run("server drain server-2 --move-data");
    eventually("server drain server-2 --no-move-data", "its stop takes no data away");
    cluster.server(2).terminate();

    assertThat(read(1, "once")).isEqualTo(image(2));
    cluster.server(2).restart();
    run("server undrain server-2");
  }

  @Test
  @Order(3)
  void newAndOldReplicasServeAfterAKill() throws Exception {
    assertThat(run("volume replicas once 2")).containsPattern("Copies +2/2");
    eventually("volume show twice", "Copies +2/2");
    awaitAllClosed();

    cluster.server(1).kill();

    assertThat(read(2, "once")).isEqualTo(image(2));
    assertThat(read(2, "twice")).isEqualTo(image(1));
  }

  @Test
  @Order(4)
  void aStaleCopyIsServedOnceTheLossIsAccepted() throws Exception {
    write(2, "twice", image(3));
    cluster.server(2).terminate();
    cluster.server(1).restart();
    eventually("volume show twice", "State +unreachable: 2 of 2");
    awaitAllClosed();

    assertThat(run("volume recover twice --from server-1 --is-off server-2 --accept-loss --yes"))
        .containsPattern("2 +stale");

    assertThat(read(1, "twice")).isEqualTo(image(1));
  }

  private static byte[] image(long seed) {
    byte[] bytes = new byte[VOLUME_BYTES];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private static void write(int server, String volume, byte[] image) throws IOException {
    try (BlockDevice device = open(server, volume)) {
      device.write(0, ByteBuffer.wrap(image));
    }
  }

  private static byte[] read(int server, String volume) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(VOLUME_BYTES);
    try (BlockDevice device = open(server, volume)) {
      device.read(0, bytes);
    }
    return bytes.array();
  }

  private static BlockDevice open(int server, String volume) throws IOException {
    return initiator.open(DeviceUrl.parse(cluster.server(server).url(volume)));
  }

  private static void eventually(String command, String expected) {
    cluster.awaitOutput(command, expected, SOON);
  }

  private static String run(String command) {
    return Sandrift.runHere(cluster.liveAdmin(), 0, command);
  }
}
