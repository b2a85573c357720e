package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetLocation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a cluster to a real S3 server, through faults. */
@Tag("long")
class S3BackupIT {

  private static final int SIZE = 32 * MIB;

  @TempDir private static Path files;
  private static RunningS3 s3;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    Program.SEAWEEDFS.require();
    cluster = RunningCluster.start(2, files.resolve("data"));
    s3 = new RunningS3(files.resolve("s3"));
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningS3 server = s3;
        RunningCluster servers = cluster) {
      // Both are closed, whichever of them has started.
    }
  }

  @BeforeEach
  void restartKilledServers() throws Exception {
    cluster.restartStopped();
  }

  private static String run(int exitCode, String command) {
    return Sandrift.runHere(cluster.liveAdmin(), exitCode, command);
  }

  private static JsonNode json(String command) throws IOException {
    String output = run(0, command + " -o json");
    return Json.MAPPER.readTree(output.substring(output.indexOf('{')));
  }

  private static String addTarget(String bucket, String accessKey, String secretKey)
      throws IOException {
    return addTarget("offsite", bucket, accessKey, secretKey);
  }

  private static String addTarget(String name, String bucket, String accessKey, String secretKey)
      throws IOException {
    Path credentials = Files.createTempFile(files, "s3", ".ini");
    Files.writeString(
        credentials,
        "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
            .formatted(accessKey, secretKey));
    return "backup target add %s s3://%s/site/%s --endpoint %s --credentials-file %s --key-file %s"
        .formatted(name, bucket, name, s3.endpoint(), credentials, files.resolve(name + ".key"));
  }

  @Test
  void addingATargetNamesWhatIsWrong() throws Exception {
    assertThat(run(1, addTarget(RunningS3.BUCKET, "nobody", "x")))
        .contains("the access key is unknown");
    assertThat(run(1, addTarget(RunningS3.BUCKET, RunningS3.ACCESS_KEY, "x")))
        .contains("the secret key doesn't match");
    assertThat(run(1, addTarget("missing", RunningS3.ACCESS_KEY, RunningS3.SECRET_KEY)))
        .contains("there is no bucket 'missing'");
  }

  @Test
  void aLongListComesInParts() {
    ObjectStore store =
        new TargetLocation("s3://" + RunningS3.BUCKET + "/lists", s3.endpoint(), "", "")
            .open(RunningS3.ACCESS_KEY, RunningS3.SECRET_KEY);
    Repository repository = Repository.create(store, "", Repository.Retry.NEVER);
    List<String> names =
        IntStream.range(0, 1100).mapToObj(i -> "data/%02x/%d".formatted(i % 20, i)).toList();
    // A busy SeaweedFS answers 500 now and then. Backups repeat such a request, too.
    names.parallelStream()
        .forEach(
            name ->
                await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> store.put(name, new byte[1])));

    List<String> listed = new ArrayList<>();
    repository.list("data/", listed::add);
    assertThat(listed).containsExactlyInAnyOrderElementsOf(names);
    assertThat(store.list("data/1", "").names()).hasSize(220);
  }

  @Test
  void aBackupFindsALostPieceInTheListOfItsBucket() throws Exception {
    int pieces = 200;
    run(0, addTarget("lossy", RunningS3.BUCKET, RunningS3.ACCESS_KEY, RunningS3.SECRET_KEY));
    cluster.createVolume("lossy", Map.of("sizeBytes", pieces * MIB, "partitions", 1));
    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = mount(host, cluster.server(1), "lossy")) {
      for (int piece = 0; piece < pieces; piece++) {
        device.write((long) piece * MIB, ByteBuffer.allocate(4096).putInt(0, piece + 1));
      }
    }
    run(0, "backup create lossy --to lossy");
    ObjectStore store =
        new TargetLocation("s3://" + RunningS3.BUCKET + "/site/lossy", s3.endpoint(), "", "")
            .open(RunningS3.ACCESS_KEY, RunningS3.SECRET_KEY);
    String key = Files.readString(files.resolve("lossy.key")).strip();
    Repository repository = Repository.find(store, key, Repository.Retry.NEVER).orElseThrow();
    String hash = repository.hash(ByteBuffer.allocate(MIB).putInt(0, 7).array());
    String lost = store.list("data/" + hash.substring(0, 2) + "/" + hash, "").names().get(0);
    store.delete(lost);
    int before = s3.lookups();

    run(0, "backup create lossy --to lossy");

    assertThat(store.exists(lost)).isTrue();
    assertThat(s3.lookups() - before).isLessThan(pieces / 4);
  }

  @Test
  void aBackupContinuesThroughCutsAnAbsentTargetAndTheDeathOfItsLeader() throws Exception {
    run(0, addTarget(RunningS3.BUCKET, RunningS3.ACCESS_KEY, RunningS3.SECRET_KEY));
    cluster.createVolume("db", Map.of("sizeBytes", SIZE, "partitions", 4, "replicas", 2));
    byte[] content = new byte[SIZE];
    new Random(1).nextBytes(content);
    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT)) {
      try (BlockDevice db = mount(host, cluster.server(1), "db")) {
        db.write(0, ByteBuffer.wrap(content));
        db.flush();
      }
      String job =
          json("backup create db --to offsite --rate 2MiB/s --no-wait").path("id").asText();
      s3.fail(0.02);
      awaitJob(job, state -> state.path("progress").asDouble() >= 0.3);
      s3.fail(1);
      int leader = leaderOf(awaitWaiting(job));
      cluster.server(leader).kill();
      s3.fail(0.02);
      try (BlockDevice db = mount(host, cluster.server(3 - leader), "db")) {
        db.write(SIZE - MIB, ByteBuffer.allocate(MIB));
      }

      JsonNode done = awaitJob(job, state -> !state.path("state").asText().equals("running"));
      assertThat(done.path("state").asText()).as("%s", done).isEqualTo("done");
      assertThat(done.path("readBytes").asLong()).isLessThan(SIZE + 9 * MIB);
      assertThat(json("snapshot list db --no-sizes").path("snapshots")).hasSize(1);

      String restore =
          await()
              .ignoreExceptions()
              .until(() -> json("backup restore offsite db --as copy --no-wait"), Objects::nonNull)
              .path("id")
              .asText();
      assertThat(awaitJob(restore, state -> state.has("ended")).path("state").asText())
          .isEqualTo("done");
      run(0, "access open copy");
      try (BlockDevice copy = mount(host, cluster.server(3 - leader), "copy")) {
        ByteBuffer all = ByteBuffer.allocate(SIZE);
        copy.read(0, all);
        assertThat(Arrays.mismatch(all.array(), content)).isEqualTo(-1);
      }
      assertThat(s3.faults()).isGreaterThan(10);
    } finally {
      s3.fail(0);
    }
  }

  @Test
  void aBackupWhoseLeaderDiesWhileWritingItsRootIsFinishedByAnother() throws Exception {
    JsonNode job = killLeaderAtSecondRoot("same", base -> {});

    assertThat(job.path("state").asText()).as("%s", job).isEqualTo("done");
  }

  /** Without its base's snapshot, the next leader builds a tree that shares no page with it. */
  @Test
  void aBackupGetsNoOtherTreeWhileAFormerLeadersRootMayArrive() throws Exception {
    JsonNode job =
        killLeaderAtSecondRoot(
            "other", base -> run(0, "snapshot delete --yes --force other:backup-" + base));

    assertThat(job.path("state").asText()).as("%s", job).isEqualTo("failed");
    assertThat(job.toString()).contains("make a new one");
    run(0, "backup create other --to other");
  }

  /**
   * Backs a new volume up twice, to a target of the same name, and returns the second job when it
   * has ended.
   *
   * @param beforeKill gets the first backup's id
   */
  private static JsonNode killLeaderAtSecondRoot(String name, Consumer<String> beforeKill)
      throws Exception {
    run(0, addTarget(name, RunningS3.BUCKET, RunningS3.ACCESS_KEY, RunningS3.SECRET_KEY));
    cluster.createVolume(name, Map.of("sizeBytes", 1024 * MIB, "partitions", 1, "replicas", 2));
    write(name, 0);
    String create = "backup create %s --to %s --no-wait".formatted(name, name);
    String base = json(create).path("id").asText();
    awaitJob(base, state -> state.path("state").asText().equals("done"));
    // A collection begins a new generation, so that pages which are built anew get new names.
    run(0, "backup collect " + name);
    write(name, 600 * MIB); // in another page of the index

    String job;
    s3.cut("PUT /%s/site/%s/backups/".formatted(RunningS3.BUCKET, name));
    try {
      job = json(create).path("id").asText();
      JsonNode waiting = awaitWaiting(job);
      beforeKill.accept(base.replace("backup-", ""));
      cluster.server(leaderOf(waiting)).kill();
    } finally {
      s3.cut("");
    }
    return awaitJob(job, state -> state.has("ended"));
  }

  private static void write(String volume, long offset) throws Exception {
    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = mount(host, cluster.server(1), volume)) {
      device.write(offset, ByteBuffer.allocate(4096).put(0, (byte) 1));
      device.flush();
    }
  }

  private static JsonNode awaitWaiting(String job) {
    return awaitJob(job, state -> state.path("detail").asText().contains("waiting: "));
  }

  private static int leaderOf(JsonNode job) {
    return cluster.server(1).id().equals(job.path("server").asText()) ? 1 : 2;
  }

  private static BlockDevice mount(Initiator host, RunningCluster.Server server, String volume) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> host.open(DeviceUrl.parse(server.url(volume))), Objects::nonNull);
  }

  private static JsonNode awaitJob(String job, Predicate<JsonNode> condition) {
    return await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> json("operation show " + job), condition);
  }
}
