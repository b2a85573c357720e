package io.sandrift.acceptance.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.CacheModes;
import io.sandrift.acceptance.GroupAddress;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.load.Program;
import io.sandrift.volume.catalog.VolumeName;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Published snapshots, clones and rollbacks as initiators see them, through two servers that take
 * turns.
 */
@Tag("S11")
@Tag("long")
class SnapshotTargetsIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String HOST = "iqn.2026-11.com.example:host1";
  private static final String SECRET = "the-secret-of-alice";
  private static final String TEST_UNIT_READY = "00 00 00 00 00 00";
  private static final byte[] NOTHING = {};
  private static final int BYTES = 16 << 20;

  @TempDir static Path directory;
  private static GroupAddress group;
  private static RunningCluster cluster;

  /** {@code db:monday} is full of ones; the volume has grown since, and has twos. */
  @BeforeAll
  static void start() throws Exception {
    Program.QEMU.require();
    Program.LIBISCSI.require();
    group = new GroupAddress(directory);
    cluster = RunningCluster.startCuttable(List.of(), group::environment, 2, directory);
    send("PUT", "/policies/default", Map.of("policy", "round-robin", "link", "redirect"));
    cluster.createVolume("db", BYTES, 8);
    qemuIo("db", "write -P 1 0 16m");
    takeAndPublish("db:monday");
    qemuIo("db", "write -P 2 0 16m");
    send("PATCH", "/volumes/db", Map.of("sizeBytes", 2 * BYTES));
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
    if (group != null) {
      group.close();
    }
  }

  @Test
  void qemuCopiesTheVolumeAsItWasThroughEveryServer() throws Exception {
    byte[] ones = new byte[BYTES];
    Arrays.fill(ones, (byte) 1);
    for (Server server : cluster.servers()) {
      Path copy = directory.resolve(server.id() + ".raw");

      run("qemu-img", "convert", "-f", "raw", server.url("db:monday"), copy.toString());

      assertThat(Arrays.mismatch(Files.readAllBytes(copy), ones)).isEqualTo(-1);
    }
  }

  @Test
  void qemuDoesNotOpenASnapshotForWriting() throws Exception {
    assertThat(
            Tool.run(TIMEOUT, "qemu-io", "-f", "raw", "-c", "write 0 4k", url("db:monday"))
                .output())
        .contains("write protected");
  }

  @Test
  void libiscsisReadOnlySuitePasses() throws Exception {
    assertThat(run("iscsi-test-cu", "-d", "-V", "-t", "SCSI.ReadOnly", url("db:monday")))
        .contains("WRITE_PROTECTED")
        .doesNotContain("[SKIPPED]")
        .containsPattern("tests +1 +1 +1 +0");
  }

  @Test
  void aSnapshotIsDiscovered() throws Exception {
    assertThat(run("iscsi-ls", "iscsi://" + cluster.server(1).portal()))
        .contains(target("db:monday"));
  }

  @Test
  void aSnapshotIsOneDiskAtAllServersAndNotItsVolume() throws Exception {
    assertThat(serial("db:monday")).isEqualTo(serial("db:monday")).isNotEqualTo(serial("db"));
  }

  @Test
  @Tag("S9")
  void aSessionOfASnapshotComesByTheGroupPortalAndMoves() throws Exception {
    takeAndPublish("db:moving");
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk =
            await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> initiator.open(group.url("db:moving")), Objects::nonNull)) {
      JsonNode session =
          await()
              .atMost(TIMEOUT)
              .until(() -> session("db:moving"), Optional::isPresent)
              .orElseThrow();
      Server other = cluster.server(session.path("server").asText().equals("server-1") ? 2 : 1);
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.get(other, "/v1/snapshots/db:moving").contains("iscsi://"));

      send("POST", "/sessions/" + session.path("id").asText() + "/move", Map.of("to", other.id()));

      ByteBuffer block = ByteBuffer.allocate(4096);
      disk.read(0, block);
      assertThat(block.array()).containsOnly(2);
      assertThat(disk.info().portal()).isEqualTo(other.portal());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {CacheModes.WRITE_THROUGH, CacheModes.WRITE_BACK})
  void aCloneIsWrittenAtOnceThroughAnotherServerAndChangesNothingElse(String mode)
      throws Exception {
    String clone = "test-" + mode;
    send("POST", "/volumes", Map.of("name", clone, "from", "db:monday", "cacheMode", mode));

    qemuIo(clone, "write -P 3 0 8m", "read -P 3 0 8m", "read -P 1 8m 8m");

    qemuIo("db", "read -P 2 0 16m");
    run("qemu-io", "-r", "-f", "raw", "-c", "read -P 1 0 16m", url("db:monday"));
  }

  @Test
  @Tag("security")
  void aSnapshotUsesItsVolumesCurrentAccessRules() throws Exception {
    send("POST", "/volumes", Map.of("name", "guarded", "from", "db:monday"));
    takeAndPublish("guarded:past");
    run("iscsi-inq", url("guarded:past"));

    guard("guarded");

    assertThat(Tool.run(TIMEOUT, "iscsi-inq", url("guarded:past")).output())
        .contains("Authentication failure");
    logIn("guarded:past").close();
  }

  @Test
  void unpublishingEndsTheSnapshotsSessionsAlone() throws Exception {
    guardedCloneWithPast("shown");
    try (RawLogin volume = logIn("shown");
        RawLogin snapshot = logIn("shown:past")) {
      send("DELETE", "/snapshots/shown:past/target?force=true", Map.of());

      assertThat(snapshot.isClosedWithin((int) TIMEOUT.toMillis())).isTrue();
      assertThat(volume.command(TEST_UNIT_READY, NOTHING)).isEqualTo("00");
    }
  }

  @Test
  void aRollbackEndsSessionsAndIsReportedToTheNextSession() throws Exception {
    guardedCloneWithPast("undone");
    try (RawLogin before = logIn("undone")) {
      send("POST", "/snapshots/undone:past/rollback?force=true", Map.of());

      assertThat(before.isClosedWithin((int) TIMEOUT.toMillis())).isTrue();
    }
    try (RawLogin after = logIn("undone")) {
      assertThat(after.command(TEST_UNIT_READY, NOTHING)).isEqualTo("2800");
      assertThat(after.command(TEST_UNIT_READY, NOTHING)).isEqualTo("00");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {CacheModes.WRITE_THROUGH, CacheModes.WRITE_BACK})
  void aVolumeThatWasRolledBackIsReadAndCopiedWithinAsItWas(String mode) throws Exception {
    String clone = "copied-" + mode;
    send("POST", "/volumes", Map.of("name", clone, "from", "db:monday", "cacheMode", mode));
    send("POST", "/snapshots", Map.of("names", List.of(clone + ":past")));
    qemuIo(clone, "write -P 4 0 8m");

    send("POST", "/snapshots/" + clone + ":past/rollback?force=true", Map.of());

    qemuIo(clone, "read -P 1 0 16m");
    // A copy command is BUSY until the server has reopened its internal nexus.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(
                        run(
                            "iscsi-test-cu",
                            "-d",
                            "-V",
                            "-t",
                            "SCSI.ExtendedCopy.Simple",
                            url(clone)))
                    .doesNotContain("[SKIPPED]")
                    .containsPattern("tests +1 +1 +1 +0"));
  }

  private static void guardedCloneWithPast(String name) throws Exception {
    send("POST", "/volumes", Map.of("name", name, "from", "db:monday"));
    guard(name);
    takeAndPublish(name + ":past");
  }

  private static void guard(String volume) throws Exception {
    send("PUT", "/volumes/" + volume + "/access/chap", Map.of("user", "alice", "secret", SECRET));
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster
                    .get(cluster.server(2), "/v1/volumes/" + volume + "/access")
                    .contains("alice"));
  }

  private static void takeAndPublish(String snapshot) throws Exception {
    send("POST", "/snapshots", Map.of("names", List.of(snapshot)));
    send("PUT", "/snapshots/" + snapshot + "/target", Map.of());
  }

  /** Logs in, always with the same initiator port. */
  private static RawLogin logIn(String disk) throws Exception {
    RawLogin login =
        RawLogin.to(
            cluster.server(2).portal(),
            target(disk),
            HOST,
            7,
            new ChapCredentials("alice", ChapSecret.of(SECRET)));
    assertThat(login.status()).isEqualTo(LoginStatus.SUCCESS);
    return login;
  }

  private static Optional<JsonNode> session(String disk) throws Exception {
    return send("GET", "/sessions", Map.of()).findParents("target").stream()
        .filter(session -> session.path("target").asText().equals(target(disk)))
        .findAny();
  }

  private static String serial(String disk) throws Exception {
    return run("iscsi-inq", "-e", "1", "-c", "128", url(disk));
  }

  private static void qemuIo(String disk, String... commands) throws Exception {
    List<String> line = new ArrayList<>(List.of("qemu-io", "-f", "raw", url(disk)));
    Arrays.stream(commands).forEach(command -> line.addAll(List.of("-c", command)));
    assertThat(run(line.toArray(String[]::new))).doesNotContain("verification failed");
  }

  private static String run(String... command) throws Exception {
    return Tool.run(TIMEOUT, command).expectSuccess().output();
  }

  /** Returns the disk's URL at the server that the administrator doesn't use. */
  private static String url(String disk) {
    return cluster.server(2).url(disk);
  }

  private static String target(String disk) {
    return VolumeName.TARGET_PREFIX + disk;
  }

  private static JsonNode send(String method, String path, Map<String, ?> body) throws Exception {
    HttpResponse<String> answer =
        HTTP.send(
            HttpRequest.newBuilder(URI.create("http://" + cluster.server(1).admin() + "/v1" + path))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .method(
                    method,
                    HttpRequest.BodyPublishers.ofString(
                        body.isEmpty() ? "" : JSON.writeValueAsString(body)))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
    return JSON.readTree(answer.body());
  }
}
