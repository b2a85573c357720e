package io.sandrift.acceptance.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.CacheModes;
import io.sandrift.acceptance.FaultyDisk;
import io.sandrift.acceptance.OpenApiCheck;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an administrator does with snapshots, at two servers; then one of them fails. */
@Tag("S11")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class SnapshotCommandsIT {

  private static final Duration SOON = Duration.ofSeconds(40);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MIB = 1 << 20;

  @TempDir private static Path directory;
  private static RunningCluster cluster;
  private static FaultyDisk secondDisk;
  private static Initiator initiator;
  private static OpenApiCheck described;

  /** On Monday db has 4 MiB of ones; on Tuesday the second MiB has twos. */
  @BeforeAll
  static void start() throws Exception {
    Path home = directory.toRealPath();
    secondDisk = new FaultyDisk(FaultyDisk.compile(home), home.resolve("server-2"));
    cluster =
        RunningCluster.startCuttable(
            List.of(), id -> id.equals("server-2") ? secondDisk.environment() : Map.of(), 2, home);
    initiator = new Initiator(InitiatorOptions.DEFAULT);
    described = new OpenApiCheck(get("/v1/openapi.json"));
    for (String volume : List.of("db", "log")) {
      cluster.createVolume(volume, Map.of("sizeBytes", 8 * MIB, "partitions", 4, "replicas", 1));
    }
    write("db", 0, 4 * MIB, 1);
    run(0, "snapshot create db:monday log:monday");
    write("db", MIB, MIB, 2);
    run(0, "snapshot create db:tuesday");
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      initiator.close();
      cluster.killAll();
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void aListSaysWhatEachReadsFreesAndShares() {
    eventually("snapshot list db", "db:monday .* 4MiB +1MiB +3MiB\ndb:tuesday .* 4MiB +0B +4MiB");
  }

  @Test
  @Order(1)
  void aListComesInParts() throws Exception {
    JsonNode first = get("/v1/snapshots?limit=1");
    assertThat(get("/v1/snapshots?after=" + first.path("next").asText()).findValuesAsText("name"))
        .containsExactly("db:tuesday", "log:monday");
  }

  @Test
  @Order(1)
  void aDryRunDeletesNothing() {
    eventually("snapshot delete db:monday --dry-run", "would free 1MiB");
    run(0, "snapshot show db:monday");
  }

  @Test
  @Order(1)
  void theChangesAreWhatWasWrittenInBetween() throws Exception {
    assertThat(json("snapshot changes db:monday db:tuesday").path("ranges"))
        .hasToString("[{\"offset\":1048576,\"length\":1048576,\"zero\":false}]");
  }

  @Order(1)
  @ParameterizedTest
  @CsvSource({
    "2, snapshot create monday, write VOLUME:NAME",
    "2, snapshot create db:a db:a, each once",
    "3, snapshot create db:a nowhere:a, no volume 'nowhere'",
    "4, snapshot create db:monday, exists already",
    "3, snapshot rollback db:a, no snapshot 'db:a'",
    "2, snapshot changes log:monday db:monday, share no past",
    "2, volume create odd, --from",
    "2, volume create odd --from db:monday --partitions 9, laid out",
    "4, volume create odd --from db:monday --size 1MiB, 8MiB or more",
    "4, volume create log --from db:monday, no clone of db:monday",
    "4, volume delete log --yes, has 1 snapshot"
  })
  void aRefusalSaysWhy(int exitCode, String command, String words) {
    assertThat(run(exitCode, command)).contains(words);
  }

  @Test
  @Order(2)
  void aRefusalIsAuditedAsOne() throws Exception {
    assertThat(get("/v1/audit?action=snapshots").findValuesAsText("status"))
        .contains("201", "409")
        .doesNotContain("500");
  }

  @Test
  @Order(2)
  void aMountedSnapshotIsTakenAwayOnlyByForce() throws Exception {
    JsonNode published = json("snapshot publish db:monday");
    assertDescribed("put", "/v1/snapshots/{snapshot}/target", published);
    try (BlockDevice mounted = initiator.open(DeviceUrl.parse(published.at("/urls/0").asText()))) {
      eventually("session list --volume db", "db:monday");
      assertThat(run(4, "snapshot delete db:monday --yes")).contains("mounted");
      run(4, "snapshot unpublish db:monday");
      assertThat(run(4, "volume delete db --yes --disconnect")).contains("--with-snapshots");
      assertThat(run(4, "volume delete db --yes --with-snapshots"))
          .contains("db:monday", "--disconnect");
      assertThat(json("snapshot unpublish db:monday --force").path("urls")).isEmpty();
    }
  }

  @Test
  @Order(3)
  void aMountedVolumeIsNotRolledBack() throws Exception {
    try (BlockDevice mounted = open("db")) {
      eventually("session list --volume db", " db ");
      assertThat(run(4, "snapshot rollback db:monday")).contains("mounted");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {CacheModes.WRITE_THROUGH, CacheModes.WRITE_BACK})
  @Order(4)
  void aRollbackIsUndoneByTheSnapshotThatItNames(String mode) throws Exception {
    CacheModes.set(cluster.liveAdmin(), "db", mode);
    write("db", MIB, MIB, 3);
    JsonNode answer = json("snapshot rollback db:monday --force");
    assertDescribed("post", "/v1/snapshots/{snapshot}/rollback", answer);
    assertThat(byteAt("db", MIB)).isEqualTo(1);

    eventually("snapshot rollback " + answer.at("/before/name").asText(), "holds the state before");
    assertThat(byteAt("db", MIB)).isEqualTo(3);
  }

  @Test
  @Order(5)
  void aCloneNamesItsOriginAlsoAfterARollback() {
    run(0, "volume create test --from db:tuesday");
    run(0, "snapshot create test:new");
    run(0, "snapshot rollback test:new --force");
    assertThat(run(0, "volume create test --from db:tuesday"))
        .containsPattern("Clone of +db:tuesday\nRelatives +db;");
  }

  @Test
  @Order(6)
  void theSpaceOfRelativesIsCountedOnce() throws Exception {
    JsonNode volumes = get("/v1/volumes");
    assertDescribed("get", "/v1/volumes", volumes);
    assertThat(volumes.findValues("allocatedBytes"))
        .filteredOn(bytes -> bytes.asLong() > 0)
        .hasSize(1);
  }

  @Test
  @Order(7)
  @Tag("security")
  void aCloneIsNoWayAroundAnAccessList() throws Exception {
    run(0, "access deny log --network 10.0.0.0/8");
    Path token = Files.createTempFile(directory, "token", "");
    Files.writeString(token, json("user create ann --role operator").path("token").asText());
    String clone = "volume create peek --from log:monday --token-file " + token;

    run(6, clone + " --open");
    run(0, clone);

    assertThat(get("/v1/volumes/peek/access").path("open")).hasToString("false");
  }

  @Test
  @Order(8)
  void aCloneOutlivesItsOrigin() throws Exception {
    run(0, "volume delete db --yes --force");
    eventually("volume show test", "(?s)Used +[1-9].*a snapshot that is deleted.*Online +yes");
    run(0, "volume map test");
    run(0, "volume load test");
    assertThat(byteAt("test", MIB)).isEqualTo(2);
  }

  @Test
  @Order(9)
  void volumesWhoseOnlyCopyIsOnAFailedDiskAreNotOnline() throws Exception {
    secondDisk.fail();
    try (BlockDevice device = open("test")) {
      // A server learns of it by reads that fail.
      for (long unit : new long[] {0, 1, 2, 3, 0, 1, 2, 3}) {
        var unused = catchThrowable(() -> device.read(unit * MIB, ByteBuffer.allocate(512)));
      }
    }
    eventually("volume show test", "(?s)a disk is missing or has failed at server-2.*Online +no");
    eventually("cluster status -o wide", "(?s)Health: failing.*volume peek has 0 of 1");
  }

  @Test
  @Order(10)
  void aListComesWithoutSizesWhileAServerIsAway() throws Exception {
    cluster.server(2).kill();
    assertThat(run(0, "snapshot list test"))
        .containsPattern("(?s)test:new .* - +- +-.*Sizes are missing");
  }

  private static BlockDevice open(String volume) throws IOException {
    return initiator.open(DeviceUrl.parse(cluster.server(2).url(volume)));
  }

  private static void write(String volume, long offset, int length, int value) throws IOException {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    try (BlockDevice device = open(volume)) {
      device.write(offset, ByteBuffer.wrap(bytes));
    }
  }

  private static int byteAt(String volume, long offset) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(512);
    try (BlockDevice device = open(volume)) {
      device.read(offset, block);
    }
    return block.get(0);
  }

  private static void assertDescribed(String method, String path, JsonNode answer) {
    assertThat(described.answer(method, path, 200, "application/json", answer)).isEmpty();
  }

  private static JsonNode get(String path) throws Exception {
    return JSON.readTree(cluster.get(cluster.server(1), path));
  }

  private static JsonNode json(String command) throws IOException {
    return JSON.readTree(run(0, command + " -o json"));
  }

  private static void eventually(String command, String expected) {
    Awaitility.await()
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(run(0, command)).containsPattern(expected));
  }

  private static String run(int exitCode, String command) {
    return Sandrift.runHere(cluster.server(1).admin(), exitCode, command);
  }
}
