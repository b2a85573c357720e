package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.client.BlockDevice;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetLocation;
import io.sandrift.volume.backup.target.VersionedStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups in MinIO's buckets with versions and Object Lock. */
@Tag("long")
class ImmutableBackupIT {

  private static final String USER = "tester";
  private static final String PASSWORD = "only-for-this-test";

  @TempDir private static Path files;
  private static Process minio;
  private static String endpoint;
  private static Client client;
  private static BackupSite site;

  @BeforeAll
  static void start() throws Exception {
    Program.MINIO.require();
    String address = Ports.nextAddress();
    endpoint = "http://" + address;
    ProcessBuilder builder =
        new ProcessBuilder("minio", "server", "--quiet", "--address", address, files + "/minio")
            .redirectErrorStream(true)
            .redirectOutput(files.resolve("minio.log").toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                files.toString(),
                "MINIO_UPDATE",
                "off",
                "MINIO_BROWSER",
                "off",
                "MINIO_ROOT_USER",
                USER,
                "MINIO_ROOT_PASSWORD",
                PASSWORD));
    minio = builder.start();
    site = new BackupSite(files.resolve("first"));
    client =
        Client.s3()
            .region("us-east-1")
            .accessKey(USER)
            .secretKey(PASSWORD)
            .baseUrlFactory((service, region) -> endpoint)
            .retryMaxAttempts(1)
            .build();
    await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptions()
        .until(() -> client.path("plain").method(HttpMethod.PUT).response().isOk());
    for (String bucket : List.of("locked", "governed")) {
      client
          .path(bucket)
          .method(HttpMethod.PUT)
          .header("x-amz-bucket-object-lock-enabled", "true")
          .execute();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    try (BackupSite first = site) {
      if (minio != null) {
        minio.destroyForcibly().waitFor();
      }
    }
  }

  private static String add(String name, String bucket) throws IOException {
    Path credentials = Files.createTempFile(files, "s3", ".ini");
    Files.writeString(
        credentials, "aws_access_key_id = " + USER + "\naws_secret_access_key = " + PASSWORD);
    return "backup target add %s s3://%s/%s --endpoint %s --credentials-file %s --key-file %s"
        .formatted(name, bucket, name, endpoint, credentials, files.resolve("key"));
  }

  private static VersionedStore store(String name, String bucket) {
    return (VersionedStore)
        new TargetLocation("s3://" + bucket + "/" + name, endpoint, "", "").open(USER, PASSWORD);
  }

  private static String backUp(String volume, String target) throws IOException {
    return site.json("backup create " + volume + " --to " + target).path("backup").asText();
  }

  @Test
  void aNewClusterRestoresAfterAllWasErasedOverwrittenHiddenAndForged() throws Exception {
    site.run("volume create db --size 8MiB");
    site.write("db", 0, 3 * MIB, 1);
    site.run(add("vault", "locked"));
    backUp("db", "vault");
    site.run(add("vault", "locked") + " --immutable-for 30d");
    // New credentials must not end the locking.
    assertThat(site.run(add("vault", "locked"))).contains("30 days");
    backUp("db", "vault");
    site.write("db", 2 * MIB, 2 * MIB, 2);
    String good = backUp("db", "vault");
    byte[] content = site.content("db");
    Instant before = Instant.now();

    site.write("db", 0, 4 * MIB, 3);
    backUp("db", "vault");
    VersionedStore store = store("vault", "locked");
    List<VersionedStore.Version> all = store.versions("", "").versions();
    all.forEach(store::erase);
    int count = 0;
    for (String name : all.stream().map(VersionedStore.Version::name).distinct().toList()) {
      store.put(name, new byte[count % 3 == 0 ? 3 * MIB : 100]);
      if (count++ % 2 == 0) {
        store.delete(name);
      }
    }

    try (BackupSite second = new BackupSite(files.resolve("second"))) {
      assertThat(second.run(add("vault", "locked") + " --read-only")).contains("--as-of");
      second.run("backup restore vault db --as by-id --backup " + good);
      second.run("access open by-id");
      second.assertHolds("by-id", content);

      second.run(add("vault", "locked") + " --as-of " + before);
      second.run("backup restore vault db");
      second.assertHolds("db", content);
      second.run("backup verify vault");
    }
  }

  @Test
  void aBackupRestoresBeneathVersionsThatMinioLetsAClientBackdate() throws Exception {
    site.run("volume create dated --size 8MiB");
    site.write("dated", 0, MIB, 1);
    site.run(add("dated", "locked") + " --immutable-for 30d");
    backUp("dated", "dated");
    Instant before = Instant.now();
    VersionedStore store = store("dated", "locked");
    for (VersionedStore.Version version : store.versions("", "").versions()) {
      client
          .path("locked", "dated/" + version.name())
          .method(HttpMethod.PUT)
          .header("x-minio-source-mtime", "2020-01-01T00:00:00Z")
          .requestBody(new byte[100])
          .execute();
    }
    assertThat(store.versionsOf("immutable.json").get(0).stored())
        .isEqualTo("2020-01-01T00:00:00Z");

    assertThat(site.run(add("dated", "locked") + " --as-of " + before)).contains("overwritten");
    site.run("backup restore dated dated --as undated");

    site.run("access open undated");
    site.assertHolds("undated", site.content("dated"));
  }

  @Test
  void aPieceThatIsOverwrittenWhileItsBackupRunsIsLockedAllTheSame() throws Exception {
    site.run("volume create early --size 4MiB");
    site.write("early", 0, 4 * MIB, 1);
    site.run(add("early-piece", "locked") + " --immutable-for 30d");
    VersionedStore store = store("early-piece", "locked");
    site.run("backup create early --to early-piece --rate 1MiB --no-wait");
    await().until(() -> !store.list("data/", "").names().isEmpty());
    store.put(store.list("data/", "").names().get(0), new byte[100]);
    site.awaitJobs();

    store.versions("", "").versions().forEach(store::erase);

    assertThat(site.run("backup list early-piece")).contains("locked until");
    assertThat(site.run("backup verify early-piece")).contains("1 backup read");
  }

  @Test
  void aBackupBeneathObjectsWithItsFoldersNamesIsToldOfAndRestored() throws Exception {
    site.run("volume create hid --size 1MiB");
    site.write("hid", 0, MIB, 1);
    site.run(add("hid", "locked") + " --immutable-for 30d");
    String id = backUp("hid", "hid");
    String volume = site.json("backup list hid").at("/backups/0/volumeId").asText();
    VersionedStore store = store("hid", "locked");

    store.put("backups/" + volume, new byte[1]);
    store.delete("backups/" + volume);
    assertThat(site.run("backup list hid")).contains("may be hidden");
    site.run("backup restore hid hid --as by-name --backup " + id);

    store.put("backups", new byte[1]);
    client.path("locked", "hid").method(HttpMethod.PUT).requestBody(new byte[1]).execute();
    assertThat(site.run(add("hid", "locked"))).contains("may be hidden", "target's marker");
    site.run("backup restore hid " + volume + " --as unhidden --backup " + id);
    site.run("access open unhidden");
    site.assertHolds("unhidden", site.content("hid"));

    store.delete("immutable.json");
    assertThat(site.run(1, add("hid", "locked"))).contains("are hidden");
  }

  @Test
  void aLockedBackupIsNotDeleted() throws Exception {
    site.run("volume create held --size 8MiB");
    site.run(add("held", "locked") + " --immutable-for 30d");
    String id = backUp("held", "held");

    assertThat(site.run(4, "backup delete held held " + id + " --yes")).contains("immutable until");
  }

  @Test
  void retentionLeavesALockedBackup() throws Exception {
    site.run("volume create daily --size 1MiB");
    for (int round = 0; round < 3; round++) {
      // A target that is added anew is due at once.
      site.run(add("daily", "locked") + " --immutable-for 30d");
      String id =
          site.json("backup schedule daily --to daily --every 1d --keep 1").path("id").asText();
      site.eventually("backup status", "daily +daily .* ok");
      site.awaitJobs();
      assertThat(site.json("backup list daily").path("backups")).hasSize(round + 1);
      site.run("backup schedule remove " + id);
      await().untilAsserted(() -> site.run("backup target remove daily"));
    }
  }

  @Test
  void spaceComesBackOnceTheLocksHaveEnded() throws Exception {
    site.run("volume create brief --size 8MiB");
    site.write("brief", 0, MIB, 1);
    site.run(add("brief", "locked") + " --immutable-for 4s");
    String id = backUp("brief", "brief");

    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () -> {
              if (site.run("backup list brief").contains(id)) {
                site.run("backup delete brief brief " + id + " --yes");
              }
              site.run("backup collect brief");
              assertThat(store("brief", "locked").versions("data/", "").versions()).isEmpty();
            });
  }

  @Test
  void theDashboardAddsALockedBucketAndRestoresFromIt() throws Exception {
    Program.CHROMIUM.require();
    site.run("volume create shown --size 1MiB");
    try (Browser browser = Browser.start(Files.createDirectory(files.resolve("browser")))) {
      Dashboard dashboard = new Dashboard(browser, site.admin());
      dashboard.open("/backups");

      Dashboard.Done added =
          dashboard.act(
              "add-backup-target",
              "name=shown",
              "url=s3://locked/shown",
              "endpoint=" + endpoint,
              "accessKeyId=" + USER,
              "secret=" + PASSWORD,
              "immutableFor=30d",
              "saved=true");

      assertThat(added.plan()).contains("--immutable-for 30d").doesNotContain(PASSWORD);
      assertThat(site.run("backup target list")).containsPattern("shown .* 30 days");
      backUp("shown", "shown");
      dashboard.open("/backups/shown");
      assertThat(dashboard.act("restore-backup", "way=into", "into=shown").outcome())
          .contains("shown:before-restore-1");
    }
  }

  /** So many pieces are looked for in a list of the bucket's versions. */
  @Test
  void aFirstImmutableBackupSendsAPieceAgainThatWasLostBefore() throws Exception {
    int pieces = 120;
    site.run("volume create listed --partitions 1 --size " + pieces + "MiB");
    try (BlockDevice device = site.mount("listed")) {
      for (int piece = 0; piece < pieces; piece++) {
        device.write((long) piece * MIB, ByteBuffer.allocate(4096).putInt(0, piece + 1));
      }
    }
    site.run(add("listed", "locked"));
    backUp("listed", "listed");
    VersionedStore store = store("listed", "locked");
    String key = Files.readString(files.resolve("key")).strip();
    Repository repository = Repository.find(store, key, Repository.Retry.NEVER).orElseThrow();
    String hash = repository.hash(ByteBuffer.allocate(MIB).putInt(0, 7).array());
    String lost = store.list("data/" + hash.substring(0, 2) + "/" + hash, "").names().get(0);
    store.versionsOf(lost).forEach(store::erase);
    site.run(add("listed", "locked") + " --immutable-for 30d");

    backUp("listed", "listed");

    assertThat(store.exists(lost)).isTrue();
  }

  @Test
  void aBucketWithoutObjectLockIsRefused() throws Exception {
    assertThat(site.run(1, add("open", "plain") + " --immutable-for 30d"))
        .contains("need a bucket with Object Lock");
  }

  @Test
  void aBucketWithVersionsNamesTheRuleThatFreesSpace() throws Exception {
    assertThat(site.run(add("kept", "locked"))).contains("NoncurrentVersionExpiration");
    assertThat(site.run("backup collect kept")).contains("NoncurrentVersionExpiration");
    assertThat(site.run(add("free", "plain"))).doesNotContain("version");
  }

  @Test
  void aLockReplacesAWeakerDefaultAndIsNeverShortened() throws Exception {
    byte[] rule =
        ("<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
                + "<Mode>GOVERNANCE</Mode><Days>9</Days></DefaultRetention></Rule></ObjectLockConfiguration>")
            .getBytes(StandardCharsets.UTF_8);
    client
        .path("governed")
        .query("object-lock", "")
        .method(HttpMethod.PUT)
        .header(
            "Content-MD5",
            Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(rule)))
        .requestBody(rule)
        .execute();
    VersionedStore store = store("p", "governed");
    store.put("piece", new byte[1]);
    Instant until = Instant.now().plus(Duration.ofDays(2));

    store.lock("piece", "", until);
    store.lock("piece", "", until.minus(Duration.ofDays(1)));

    assertThat(client.path("governed", "p/piece").query("retention", "").responseAsUtf8())
        .contains("COMPLIANCE", until.toString().substring(0, 16));
  }

  @Test
  void anObjectsVersionsStayTogetherInALongList() {
    VersionedStore store = store("long", "locked");
    store.put("a", new byte[] {7});
    IntStream.range(0, 1001).forEach(i -> store.put("a", new byte[1]));
    store.delete("a");
    store.put("z\u00e4 +", new byte[1]);

    VersionedStore.Versions first = store.versions("", "");

    assertThat(first.versions()).hasSize(1003).doesNotHaveDuplicates();
    assertThat(store.read(first.versions().get(0))).contains(new byte[] {7});
    assertThat(store.versions("", first.next()).versions())
        .extracting(VersionedStore.Version::name)
        .containsExactly("z\u00e4 +");
  }
}
