package io.sandrift.acceptance.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.BitRot;
import io.sandrift.acceptance.OpenApiCheck;
import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Bits flip in the extent files of running servers, and no initiator sees one. */
@Tag("S11")
@Timeout(300)
class BitRotIT {
  private static final int BLOCK = 4096;
  private static final int WRITTEN_BYTES = 2 * ReplicaInspector.UNIT_BYTES;
  private static final Random RANDOM = new Random(1);

  @TempDir static Path directory;

  private static RunningCluster cluster;
  private static ReplicaInspector copies;
  private static Initiator initiator;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(2, directory);
    copies = new ReplicaInspector(cluster);
    initiator = new Initiator(InitiatorOptions.DEFAULT);
    copies.createVolume("twice", 2);
    copies.createVolume("past", 2);
    copies.createVolume("once", 1);
    copies.createVolume("split", 2);
    copies.createVolume("fewer", 2);
    copies.awaitWhole();
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster servers = cluster;
        ReplicaInspector maps = copies;
        Initiator client = initiator) {
      servers.saveLogs(Path.of("target", "bit-rot"));
    }
  }

  @Test
  @Tag("gate")
  void twoCopiesThatRotInNeighbouringBlocksLoseNothingAndAreRepairedByARead() throws Exception {
    byte[] image = fill("twice");
    assertThat(flip(cluster.server(1), image, 0)).isTrue();
    assertThat(flip(cluster.server(2), image, BLOCK)).isTrue();

    assertThat(read("twice", 0, WRITTEN_BYTES)).isEqualTo(image);

    assertThat(BitRot.isWhole(cluster.dataOf(cluster.server(1)), image, 0)).isTrue();
    assertThat(BitRot.isWhole(cluster.dataOf(cluster.server(2)), image, BLOCK)).isTrue();
  }

  @Test
  @Tag("long")
  void aScrubRepairsSnapshotOnlyBlocksAtPrimaryAndSecondary() throws Exception {
    fill("past");
    snapshot("past:sunday");
    byte[] monday = fill("past");
    snapshot("past:monday");
    fill("past");
    assertThat(flip(cluster.server(1), monday, 0)).isTrue();
    assertThat(flip(cluster.server(2), monday, 32 * BLOCK)).isTrue();

    cluster.sandrift("store", "scrub", "--rate", "1GiB");

    assertThat(BitRot.isWhole(cluster.dataOf(cluster.server(1)), monday, 0)).isTrue();
    assertThat(BitRot.isWhole(cluster.dataOf(cluster.server(2)), monday, 32 * BLOCK)).isTrue();
  }

  @Test
  @Tag("long")
  void rotInAnOnlyCopyIsNamedAndStaysAMediumErrorInANewCopyUntilItIsWritten() throws Exception {
    int offset = ReplicaInspector.UNIT_BYTES + BLOCK;
    byte[] image = fill("once");
    assertThat(flip(cluster.server(1), image, offset) || flip(cluster.server(2), image, offset))
        .isTrue();
    try {
      assertMediumError(offset);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(status()).contains("degraded", "once at byte " + offset));

      send("PATCH", "/v1/volumes/once", Map.of("replicas", 2));
      cluster.awaitOutput("volume show once", "Copies +\\d/2", Duration.ofMinutes(1));
      cluster.awaitWhole("once");

      assertMediumError(offset);
      assertThat(read("once", 0, offset)).isEqualTo(Arrays.copyOf(image, offset));
      Tool.Result scrub = Sandrift.call("store", "scrub", "--admin", cluster.server(1).admin());
      assertThat(scrub.exitCode()).isOne();
      assertDescribed("/v1/scrub");
      assertDescribed("/v1/cluster");
      for (Server server : cluster.servers()) {
        assertThat(scrub.output()).containsPattern(server.id() + " +" + offset + " +4096 +once");
        assertThat(cluster.get(server, "/metrics"))
            .containsPattern("(?m)^sandrift_store_damaged_blocks\\S* 1");
      }
    } finally {
      image = fill("once");
    }
    assertThat(read("once", 0, WRITTEN_BYTES)).isEqualTo(image);
    // An alert of the damage may outlast it.
    assertThat(status()).doesNotContain("\"damaged\"");
  }

  @Test
  @Tag("long")
  void aScrubReportsTwoIntactCopiesThatDifferAndOverwritesOneOnlyIfAsked() throws Exception {
    byte[] image = fill("split");
    snapshot("split:before");
    Server secondary = cluster.server(copies.primaryOf("split") == cluster.server(1) ? 2 : 1);
    BitRot.flipUnnoticed(cluster.dataOf(secondary), image, BLOCK);

    Tool.Result undecided =
        Sandrift.call("store", "scrub", "--rate", "1GiB", "--admin", cluster.server(1).admin());
    assertThat(undecided.exitCode()).isOne();
    assertThat(undecided.output()).containsPattern(secondary.id() + " +0 +65536 +no +split");
    assertThat(BitRot.isWhole(cluster.dataOf(secondary), image, BLOCK)).isFalse();

    String output = cluster.sandrift("store", "scrub", "--rate", "1GiB", "--keep-primary");

    assertThat(output).containsPattern(secondary.id() + " +0 +65536 +yes +split");
    assertThat(BitRot.isWhole(cluster.dataOf(secondary), image, BLOCK)).isTrue();
    assertDescribed("/v1/scrub");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(cluster.get(cluster.server(1), "/v1/alerts"))
                    .contains("CopiesDiffered", "split at byte 0"));
    assertThat(cluster.sandrift("store", "scrub", "--rate", "1GiB")).doesNotContain("DIFFERED IN");
  }

  @Test
  @Tag("long")
  void aCopyThatIsDroppedFirstRepairsUnnoticedRotInTheOther() throws Exception {
    byte[] monday = fill("fewer");
    snapshot("fewer:monday");
    byte[] image = fill("fewer");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> copies.isLedByItsFirstReplica("fewer"));
    Server staying = copies.primaryOf("fewer");
    assertThat(flip(staying, monday, 0)).isTrue();
    assertThat(flip(staying, image, BLOCK)).isTrue();

    send("PATCH", "/v1/volumes/fewer", Map.of("replicas", 1));

    try {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !copies.firstEntryOf("fewer").isReplicated());
      assertThat(BitRot.isWhole(cluster.dataOf(staying), monday, 0)).isTrue();
      assertThat(read("fewer", 0, WRITTEN_BYTES)).isEqualTo(image);
    } finally {
      send("PATCH", "/v1/volumes/fewer", Map.of("replicas", 2));
      copies.awaitWhole();
    }
  }

  private static void assertMediumError(int offset) {
    assertThatThrownBy(() -> read("once", offset, 512)).message().containsIgnoringCase("medium");
  }

  private static void assertDescribed(String path) throws Exception {
    ObjectMapper json = new ObjectMapper();
    OpenApiCheck check =
        new OpenApiCheck(json.readTree(cluster.get(cluster.server(1), "/v1/openapi.json")));
    assertThat(
            check.answer(
                "get",
                path,
                200,
                "application/json",
                json.readTree(cluster.get(cluster.server(1), path))))
        .isEmpty();
  }

  private static String status() throws Exception {
    return cluster.get(cluster.server(1), "/v1/cluster");
  }

  private static void snapshot(String name) throws Exception {
    send("POST", "/v1/snapshots", Map.of("names", List.of(name)));
  }

  private static void send(String method, String path, Object body) throws Exception {
    HttpResponse<String> answer = cluster.send(cluster.server(1), method, path, body).get();
    assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
  }

  private static byte[] fill(String volume) throws IOException {
    byte[] image = new byte[WRITTEN_BYTES];
    RANDOM.nextBytes(image);
    try (BlockDevice device = open(volume)) {
      device.write(0, ByteBuffer.wrap(image));
    }
    return image;
  }

  private static byte[] read(String volume, int offset, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    try (BlockDevice device = open(volume)) {
      device.read(offset, bytes);
    }
    return bytes.array();
  }

  private static BlockDevice open(String volume) throws IOException {
    return initiator.open(DeviceUrl.parse(cluster.server(1).url(volume)));
  }

  private static boolean flip(Server server, byte[] image, int offset) throws IOException {
    return BitRot.flip(cluster.dataOf(server), image, offset);
  }
}
