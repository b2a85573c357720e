package io.sandrift.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Full and incremental backups of a volume on two servers that only its host may mount. */
@Tag("S11")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class SnapshotBackupIT {

  private static final int MIB = 1 << 20;
  private static final String HOST = "iqn.2026-11.com.example:host";
  private static final Duration DEADLINE = Duration.ofSeconds(90);

  @TempDir static Path files;
  private static RunningCluster cluster;
  private static Initiator host;
  private static byte[] sunday;
  private static byte[] monday;

  /** On Monday the volume grows, and is written, zeroed and unmapped. */
  @BeforeAll
  static void backUpSundayAndMonday() throws Exception {
    cluster = RunningCluster.start(2, files.resolve("data"), "--access-open", "false");
    host = new Initiator(InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName(HOST)));
    cluster.createVolume("db", Map.of("sizeBytes", 16 * MIB, "partitions", 4, "replicas", 2));
    try (BlockDevice db = mount("db", 16)) {
      db.write(MIB, random(4 * MIB));
      sunday = content(db);
    }
    succeed("snapshot create db:sunday");
    succeed("volume resize db --size 24MiB");
    try (BlockDevice db = mount("db", 24)) {
      db.write(MIB + 512, random(512));
      db.unmap(2 * MIB - 1024, MIB + 8192);
      db.write(4 * MIB, ByteBuffer.allocate(MIB / 2));
      db.write(24 * MIB - 4096, random(4096));
      monday = content(db);
      succeed("snapshot create db:monday");
      db.write(MIB, random(MIB));
    }
    succeed("volume export db --snapshot sunday --to ./sunday --verify");
    succeed("volume export db --snapshot monday --since sunday --to ./monday --verify");
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
      host.close();
    }
  }

  @Test
  void backupsHoldLittleMoreThanTheirData() throws Exception {
    assertThat(Files.size(files.resolve("sunday"))).isLessThan(4 * MIB + 1024);
    assertThat(Files.size(files.resolve("monday"))).isLessThan(MIB / 2);
  }

  @Test
  void aChainRestoresEachDayThinly() throws Exception {
    succeed("volume import chain --from ./sunday");
    assertThat(get("/v1/volumes/chain").path("allocatedBytes").asLong())
        .as("in two copies")
        .isEqualTo(2 * 4 * MIB);
    assertHolds("chain", sunday);
    succeed("volume import chain --from ./monday --verify");
    assertHolds("chain", monday);
    assertThat(snapshotsOf("chain")).hasSize(2).allMatch(name -> name.contains("day.backup-"));
  }

  @Test
  void aFullBackupReplacesDataOnlyIfTold() throws Exception {
    succeed("volume create clone --from db:monday");
    assertRefused("volume import clone --from ./sunday", 4, "--overwrite");
    succeed("volume import clone --from ./sunday --overwrite");
    assertHolds("clone", Arrays.copyOf(sunday, monday.length));
  }

  @Test
  void anUnrelatedSnapshotOfTheSameNameIsNoBase() throws Exception {
    cluster.createVolume("namesake", 16 * MIB, 2);
    succeed("snapshot create namesake:sunday");
    assertRefused("volume import namesake --from ./monday --overwrite", 4, "has no snapshot of");
  }

  @Test
  void aVolumeChangedSinceTheBaseIsRefusedUntilItIsRolledBack() throws Exception {
    succeed("volume import used --from ./sunday");
    String base = snapshotsOf("used").get(0);
    try (BlockDevice used = mount("used", 16)) {
      used.write(9 * MIB, random(512));
      assertRefused("volume import used --from ./monday", 4, "is in use");
    }
    awaitUnused("used");
    assertRefused("volume import used --from ./monday", 4, "snapshot rollback " + base);
    succeed("snapshot rollback " + base);
    succeed("volume import used --from ./monday");
    assertHolds("used", monday);
  }

  @Test
  void aTruncatedFileIsRefusedBeforeAnythingIsWritten() throws Exception {
    assertRefused("volume import never --from ./" + truncated().getFileName(), 1, "truncated");
    assertRefused("volume show never", 3, "no volume");
  }

  @Test
  void aTruncatedPipeLeavesNoBaseForIncrements() throws Exception {
    Process process =
        process("volume import part --from -").redirectInput(truncated().toFile()).start();
    assertThat(saidBy(process)).contains("truncated", "restored in part");
    assertThat(process.waitFor()).isEqualTo(1);
    assertThat(snapshotsOf("part")).isEmpty();
  }

  @Test
  void anExportToAPipeEqualsTheExportToAFile() throws Exception {
    Process process = process("volume export db --snapshot monday --since sunday --to -").start();
    assertThat(files.resolve("monday")).hasBinaryContent(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void anInterruptedExportLeavesAllAsItWas() throws Exception {
    Path directory = Files.createDirectory(files.resolve("interrupted"));
    Path older = Files.writeString(directory.resolve("file"), "older");
    Process process =
        process("volume export db --snapshot sunday --to ./interrupted/file --overwrite --rate 1")
            .start();
    try {
      await().until(() -> isPublished("db:sunday"));
    } finally {
      process.toHandle().destroy();
    }
    assertThat(saidBy(process)).contains("interrupted; no export was written");
    assertThat(directory.toFile().list()).containsExactly("file");
    assertThat(older).hasContent("older");
    assertThat(isPublished("db:sunday")).isFalse();
  }

  @Test
  void aPublishedSnapshotStaysSoAfterItsRawImageIsMade() throws Exception {
    succeed("snapshot publish db:monday");
    succeed("volume export db --snapshot monday --format raw --to ./raw --state-dir ./state");
    assertThat(Arrays.mismatch(Files.readAllBytes(files.resolve("raw")), monday)).isEqualTo(-1);
    assertThat(isPublished("db:monday")).isTrue();
  }

  /** At this rate limit, reading the unallocated blocks would take hours. */
  @Test
  void unallocatedBlocksAreNotRead() throws Exception {
    cluster.createVolume("empty", 10L << 30, 2);
    succeed("volume export empty --to ./empty --rate 1MiB --state-dir ./state");
    assertThat(files.resolve("empty")).hasSize(10L << 30);
  }

  @Test
  void aRawCopyDoesNotContinueAfterARollback() throws Exception {
    cluster.createVolume("undone", 16 * MIB, 2);
    succeed("snapshot create undone:empty");
    byte[] image = random(16 * MIB).array();
    Files.write(files.resolve("image"), image);
    String command = "volume import undone --from ./image --overwrite --state-dir ./noted";
    Path noted = Files.createDirectory(files.resolve("noted"));
    Process process = process(command + " --checkpoint 1MiB --rate 1MiB").start();
    try {
      await().untilAsserted(() -> assertThat(noted).isDirectoryContaining("glob:**.json"));
    } finally {
      process.destroyForcibly().waitFor();
    }
    succeed("snapshot rollback undone:empty --force");
    succeed(command);
    assertHolds("undone", image);
  }

  /**
   * A socket file stands in for the block device: it too has no length, and is neither regular nor
   * a stream.
   */
  @Test
  void aBlockDeviceIsOverwrittenOnlyIfTold() throws Exception {
    try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(files.resolve("device")));
    }
    assertRefused("volume export db --to ./device --state-dir ./state", 4, "--overwrite");
  }

  @Test
  void aNamedPipeNeedsNoConsent() throws Exception {
    String pipe = files.resolve("pipe").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    Path piped = files.resolve("piped");
    Process reader = new ProcessBuilder("cat", pipe).redirectOutput(piped.toFile()).start();
    try {
      succeed("volume export db --to ./pipe");
      reader.waitFor();
    } finally {
      reader.destroy();
    }
    assertThat(piped).hasSize(monday.length);
  }

  @Test
  void aUrlIsNoConsentToReplaceData() {
    succeed("volume create filled --from db:sunday");
    String url = cluster.server(1).url("filled");
    assertRefused("volume import filled --from ./sunday --volume-url " + url, 4, "--overwrite");
  }

  @Test
  void aUrlOfAnotherVolumeIsRefused() {
    String url = cluster.server(1).url("db");
    assertRefused("volume import other --from ./sunday --volume-url " + url, 2, "sandrift:db;");
    assertRefused("volume show other", 3, "no volume");
  }

  @Test
  void anOperatorsIncrementLeavesOnlyItsOwnSnapshot() throws Exception {
    succeed("volume import anns --from ./sunday");
    assertHolds("anns", sunday);
    String user =
        Sandrift.runHere(cluster.server(1).admin(), 0, "user create ann --role operator -o json");
    Path token = Files.createTempFile(files, "token", "");
    Files.writeString(token, new ObjectMapper().readTree(user).path("token").asText());
    succeed(
        "volume import anns --from ./monday --initiator-name " + HOST + " --token-file " + token);
    assertThat(snapshotsOf("anns")).hasSize(2);
  }

  @Test
  void replicasOfALineageAreLoweredOnlyThroughItsOldestVolume() throws Exception {
    cluster.createVolume("origin", Map.of("sizeBytes", MIB, "partitions", 1, "replicas", 2));
    succeed("snapshot create origin:a");
    succeed("volume create scratch --from origin:a");
    String onPurpose = "volume set origin --replicas 1 --min-in-sync 1";
    assertRefused("volume set scratch --replicas 1", 4, onPurpose);
    succeed("volume set scratch --min-in-sync 2");
    assertRefused("volume set scratch --min-in-sync 1", 4, "with origin;");
    succeed(onPurpose);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aChainIsRestoredWhileAServerIsDown() throws Exception {
    cluster.server(2).terminate();
    succeed("volume create lone --size 16MiB --replicas 1");
    succeed("volume import lone --from ./sunday");
    awaitUnused("lone");
    succeed("volume import lone --from ./monday");
    assertHolds("lone", monday);
  }

  private static Path truncated() throws IOException {
    return Files.write(
        files.resolve("truncated"),
        Arrays.copyOf(Files.readAllBytes(files.resolve("sunday")), 3 * MIB));
  }

  private static ByteBuffer random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** Waits until the server that takes the login knows of the rule and the size. */
  private static BlockDevice mount(String volume, long sizeMib) {
    succeed("access allow " + volume + " --initiator " + HOST);
    return await()
        .ignoreExceptions()
        .until(
            () -> {
              BlockDevice device = host.open(DeviceUrl.parse(cluster.server(1).url(volume)));
              if (device.sizeBytes() == sizeMib * MIB) {
                return device;
              }
              device.close();
              return null;
            },
            Objects::nonNull);
  }

  private static byte[] content(BlockDevice device) throws IOException {
    ByteBuffer all = ByteBuffer.allocate((int) device.sizeBytes());
    device.read(0, all);
    return all.array();
  }

  private static void assertHolds(String volume, byte[] expected) throws IOException {
    try (BlockDevice device = mount(volume, expected.length / MIB)) {
      assertThat(Arrays.mismatch(content(device), expected)).isEqualTo(-1);
    }
    awaitUnused(volume);
  }

  private static void awaitUnused(String volume) {
    await().until(() -> get("/v1/volumes/" + volume).required("sessions").asInt() == 0);
  }

  private static ConditionFactory await() {
    return Awaitility.await().pollDelay(Duration.ZERO).atMost(DEADLINE);
  }

  private static boolean isPublished(String snapshot) throws Exception {
    return get("/v1/snapshots/" + snapshot).required("published").asBoolean();
  }

  private static List<String> snapshotsOf(String volume) throws Exception {
    return get("/v1/snapshots?volume=" + volume).required("snapshots").findValuesAsText("name");
  }

  private static JsonNode get(String path) throws Exception {
    return new ObjectMapper().readTree(cluster.get(cluster.server(1), path));
  }

  private static void succeed(String command) {
    run(command).expectSuccess();
  }

  private static void assertRefused(String command, int exitCode, String cause) {
    Tool.Result result = run(command);
    assertThat(result.output()).contains(cause);
    assertThat(result.exitCode()).isEqualTo(exitCode);
  }

  private static Tool.Result run(String command) {
    return Sandrift.execute(words(command));
  }

  private static ProcessBuilder process(String command) {
    return new ProcessBuilder(Sandrift.command(words(command)));
  }

  private static String saidBy(Process process) throws IOException {
    return new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String[] words(String command) {
    return Stream.of((command + " --admin " + cluster.server(1).admin()).split(" "))
        .map(word -> word.startsWith("./") ? files.resolve(word).toString() : word)
        .toArray(String[]::new);
  }
}
