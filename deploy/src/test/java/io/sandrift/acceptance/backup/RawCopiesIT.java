package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Raw imports and exports beside hosts that use their source or their destination. */
@Tag("S12")
@Tag("long")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class RawCopiesIT {

  /** More than a copy reads ahead. */
  private static final int SIZE = 12 * MIB;

  private static final String SLOWLY = " --checkpoint 1MiB --rate 2MiB";
  private static final InitiatorOptions HOST =
      InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName("iqn.2026-11.com.example:host"));

  @TempDir static Path data;
  private static RunningCluster cluster;
  private static int volumes;

  @TempDir Path files;
  private String db;
  private TestVolume disk;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(1, data);
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void createVolume() throws Exception {
    db = create();
    disk = volume(db);
  }

  @Test
  void theServerRefusesAnImportUnderAHostAndLeavesTheVolumeOpen() throws Exception {
    try (Initiator host = new Initiator(HOST);
        BlockDevice mounted = host.open(DeviceUrl.parse(disk.url()))) {
      mounted.flush();

      assertThat(beginImport().body()).contains("volume-in-use", "com.example:host");
    }
    disk.assertHolds(0, 0, MIB);
  }

  @Test
  void theServerRefusesAnImportIntoAVolumeThatIsAttachedWithoutASession() throws Exception {
    admin("attachment create %s node --shared", db);

    assertThat(beginImport().body()).contains("volume-in-use", "attachment delete");
  }

  @Test
  void theServerRefusesAnImportIntoAProtectedVolume() throws Exception {
    admin("volume protect %s", db);

    assertThat(beginImport().body()).contains("volume-protected");
  }

  @Test
  void aVolumeUrlIsNoConsentToReplaceData() throws Exception {
    disk.write(1, 0, MIB);
    Files.write(files.resolve("image"), new byte[MIB]);

    assertThat(copy("import " + db + " --from ./image --volume-url " + disk.url()).exitCode())
        .isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "backup"})
  void onlyItsOwnerReadsAnExport(String format) throws Exception {
    admin("snapshot create %s:a", db);
    Path file = Files.createFile(files.resolve("out"));

    copy("export " + db + " --snapshot a --to ./out --format " + format).expectSuccess();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aLiveExportShowsTheMomentAtWhichItBegan() throws Exception {
    ByteArrayOutputStream image = new ByteArrayOutputStream();

    exportBesideAWriter(image, "").expectSuccess();

    assertThat(image.toByteArray()[SIZE - 1]).isEqualTo((byte) 1);
    assertThat(admin("snapshot list %s", db)).doesNotContain("temporary");
  }

  /** The running export began first, so its snapshot is as old as the one that goes. */
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theServersDeleteTheSnapshotOfAKilledExportButNotThatOfARunningOne() throws Exception {
    String other = create();
    Process running = startStalledExport(other);
    try {
      startStalledExport(db).destroyForcibly().waitFor();

      await()
          .atMost(Duration.ofMinutes(3))
          .pollInterval(Duration.ofSeconds(2))
          .until(() -> !admin("snapshot list %s", db).contains("temporary"));
      assertThat(admin("snapshot list %s", other)).contains("temporary");
    } finally {
      running.destroyForcibly().waitFor();
    }
  }

  /** The export waits for a reader of its pipe. */
  private Process startStalledExport(String volume) throws Exception {
    Tool.run(Sandrift.DEADLINE, "mkfifo", files.resolve(volume).toString()).expectSuccess();
    Process export = Sandrift.start(words("export " + volume + " --to ./" + volume));
    await()
        .atMost(Sandrift.DEADLINE)
        .until(() -> admin("session list %s", "-o json").contains(volume + ":temporary"));
    return export;
  }

  @Test
  void aLiveExportWithoutASnapshotFailsIfAHostWrites() throws Exception {
    String user = admin("user create %s --role operator -o json", "ann");
    Path token = Files.createTempFile(files, "token", "");
    Files.writeString(token, Json.MAPPER.readTree(user).path("token").asText());

    Tool.Result export =
        exportBesideAWriter(OutputStream.nullOutputStream(), " --token-file " + token);

    assertThat(export.exitCode()).isEqualTo(1);
    assertThat(export.output()).contains("was written during the export");
  }

  @Test
  void aKilledExportHasNoFinalNameUntilItIsResumed() throws Exception {
    disk.write(1, 0, SIZE);
    admin("snapshot create %s:a", db);
    String export = "export " + db + " --snapshot a --format raw --to ./image";

    killAfterACheckpoint(export);

    assertThat(files.resolve("image")).doesNotExist();
    assertThat(copy(export).expectSuccess().output()).contains("by an earlier run");
    assertThat(Files.readAllBytes(files.resolve("image"))).isEqualTo(disk.read(0, SIZE));
    assertThat(files).isDirectoryNotContaining("glob:**.partial");
  }

  @Test
  void aRawImageThatBeginsLikeACompressedFileIsNotUnpacked() throws Exception {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(archive)) {
      out.write(new byte[MIB]);
    }
    Files.write(files.resolve("tape.img"), Arrays.copyOf(archive.toByteArray(), MIB));

    assertThat(copy("import " + db + " --from ./tape.img").output())
        .contains("--format raw", "nothing was written");
  }

  @Test
  void anImportFailsIfItsSourceDiskIsWritten() throws Exception {
    disk.write(1, 0, SIZE);
    CompletableFuture<Tool.Result> running =
        inBackground("import " + create() + " --from " + disk.url() + SLOWLY);
    awaitCheckpoint();

    disk.write(2, 0, 4096);

    assertThat(running.get().exitCode()).isEqualTo(1);
    assertThat(running.get().output()).contains("differs from the source");
  }

  @Test
  void anImportFailsIfItsSourceFileIsWritten() throws Exception {
    disk.write(1, 0, SIZE);
    Path image = Files.write(files.resolve("image"), disk.read(0, SIZE));
    CompletableFuture<Tool.Result> running =
        inBackground("import " + create() + " --from ./image" + SLOWLY);
    awaitCheckpoint();

    Files.write(image, new byte[] {2}, StandardOpenOption.WRITE);

    assertThat(running.get().output()).contains("was changed during the import");
  }

  @Test
  void aResumedImportCopiesAgainWhatHasChangedMeanwhile() throws Exception {
    disk.write(1, 0, SIZE);
    String copy = create();
    String command = "import " + copy + " --from " + disk.url();
    killAfterACheckpoint(command);
    disk.write(2, 0, 4096);

    copy(command).expectSuccess();

    volume(copy).assertHolds(2, 0, 4096);
  }

  @Test
  void aResumedExportCopiesAgainWhatWasWrittenToItsDisk() throws Exception {
    disk.write(1, 0, SIZE);
    admin("snapshot create %s:a", db);
    TestVolume other = volume(create());
    String command = "export " + db + " --snapshot a --overwrite --to " + other.url();
    killAfterACheckpoint(command);
    other.write(2, 0, 4096);

    copy(command).expectSuccess();

    other.assertHolds(1, 0, SIZE);
  }

  /** The pipe holds the export up while a host overwrites the whole volume. */
  private Tool.Result exportBesideAWriter(OutputStream image, String options) throws Exception {
    disk.write(1, 0, SIZE);
    String pipe = files.resolve("pipe").toString();
    Tool.run(Sandrift.DEADLINE, "mkfifo", pipe).expectSuccess();
    CompletableFuture<Tool.Result> running =
        inBackground("export " + db + " --to ./pipe" + options);
    try (InputStream in = new FileInputStream(pipe)) {
      image.write(in.read());
      disk.write(2, 0, SIZE);
      byte[] buffer = new byte[MIB];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        image.write(buffer, 0, count);
      }
    }
    return running.get();
  }

  private void killAfterACheckpoint(String command) throws Exception {
    Process process = Sandrift.start(words(command + SLOWLY));
    try {
      awaitCheckpoint();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private void awaitCheckpoint() {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Sandrift.DEADLINE)
        .untilAsserted(() -> assertThat(files).isDirectoryContaining("glob:**.json"));
  }

  private HttpResponse<String> beginImport() throws Exception {
    Map<String, String> request = Map.of("source", "image", "initiator", "iqn.2026-11.a.b:import");
    return cluster.send(cluster.server(1), "PUT", "/v1/volumes/" + db + "/import", request).get();
  }

  private static String create() throws Exception {
    String name = "v" + ++volumes;
    cluster.createVolume(name, SIZE, 1);
    return name;
  }

  private static TestVolume volume(String name) {
    return new TestVolume(cluster.server(1).url(name));
  }

  private static String admin(String format, String name) {
    return Sandrift.runHere(cluster.liveAdmin(), 0, format.formatted(name));
  }

  private CompletableFuture<Tool.Result> inBackground(String command) {
    return CompletableFuture.supplyAsync(() -> copy(command));
  }

  private Tool.Result copy(String command) {
    return Sandrift.call(words(command));
  }

  private String[] words(String command) {
    return "volume %s --state-dir ./ --admin %s"
        .formatted(command, cluster.liveAdmin())
        .replace(" ./", " " + files + "/")
        .split(" ");
  }
}
