package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.BitRot;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.client.BlockDevice;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores into existing volumes, and of a whole cluster. */
@Tag("long")
@Timeout(120)
class RestoreIT {
  private static final String RESTORE = "backup restore nas db --into db";
  private static final String SLOWLY = " --rate 64KiB/s --no-wait";

  private static final String HALF_WAY = "\\b[2-8]\\d %";

  @TempDir private Path files;
  private String addTarget;
  private BackupSite site;
  private byte[] backedUp;

  @BeforeEach
  void backUpAVolume() throws Exception {
    Path nas = Files.createDirectory(files.resolve("nas"));
    addTarget = "backup target add nas " + nas + " --key-file " + files.resolve("nas.key");
    site = new BackupSite(files.resolve("first"));
    site.run(addTarget);
    site.run("volume create db --size 8MiB --label team=web");
    site.write("db", 0, 6 * MIB, 1);
    backedUp = site.content("db");
    site.run("backup create db --to nas");
  }

  @AfterEach
  void stop() {
    site.close();
  }

  private void awaitLogouts() {
    site.eventually("session list -o json", "\"sessions\" ?: ?\\[ ?]");
  }

  @Test
  void aVolumeIsOverwrittenWithWhatDiffersAndItsNextBackupIsRight() throws Exception {
    site.run("volume resize db --size 10MiB");
    site.write("db", MIB, 4096, 2);
    site.write("db", 9 * MIB, 4096, 3);
    byte[] before = site.content("db");
    String older = site.json("backup list nas").at("/backups/0/id").asText();
    site.run("backup create db --to nas");
    awaitLogouts();

    JsonNode job = site.json(RESTORE + " --backup " + older);

    assertThat(job.path("readBytes").asLong()).isEqualTo(MIB);
    site.assertHolds("db", Arrays.copyOf(backedUp, 10 * MIB));
    site.run("backup create db --to nas");
    assertThat(site.run("backup list nas --label team=web"))
        .containsPattern("(?s)8MiB +6MiB +6MiB .*team=web.* 7MiB +2MiB .* 6MiB +1MiB ");
    assertThat(site.json("backup list nas --label team=other").path("backups")).isEmpty();
    site.run("backup restore nas db --as again");
    site.run("access open again");
    site.assertHolds("again", Arrays.copyOf(backedUp, 10 * MIB));
    site.run("snapshot rollback --force " + job.path("before").asText());
    site.assertHolds("db", before);
  }

  @Test
  void aMountedVolumeIsOverwrittenOnlyByForce() throws Exception {
    site.write("db", 0, 4096, 2);
    try (BlockDevice mounted = site.mount("db")) {
      assertThat(site.run(4, RESTORE)).contains("is mounted by");
      mounted.flush();
      assertThat(site.run("snapshot list db")).doesNotContain("before-restore");

      site.run(RESTORE + " --force" + SLOWLY);

      awaitLogouts();
      assertThatThrownBy(() -> site.open("db")).isInstanceOf(IOException.class);
    } catch (IOException cutOff) {
      assertThat(site.run("snapshot list db")).contains("before-restore");
    }
  }

  @Test
  void aLoginThatBeganBeforeTheRestoreEnds() throws Exception {
    awaitLogouts();
    try (RawLogin late =
        RawLogin.begun(
            site.portal(), VolumeName.TARGET_PREFIX + "db", "iqn.2026-11.com.example:a")) {
      site.run(RESTORE + SLOWLY);
      late.finish();

      assertThat(late.isClosedWithin(10_000)).isTrue();
    }
  }

  @Test
  void aCloneLosesWhatItInheritedAndItsParentStays() throws Exception {
    site.write("db", 5 * MIB, 3 * MIB, 2);
    byte[] parent = site.content("db");
    site.run("volume create copy --from db");
    site.run("access open copy");

    site.run("backup restore nas db --into copy");

    site.assertHolds("copy", backedUp);
    site.assertHolds("db", parent);
  }

  @Test
  void aCancelledRestoreKeepsHostsOutUntilItIsRepeated() throws Exception {
    site.write("db", 0, 8 * MIB, 2);
    byte[] before = site.content("db");
    String job = site.json(RESTORE + " --force" + SLOWLY).path("id").asText();
    assertThat(site.run(4, "snapshot delete db:before-restore-1 --yes")).contains(job);
    site.run("backup cancel " + job);
    site.awaitJobs();

    assertThatThrownBy(() -> site.open("db")).isInstanceOf(IOException.class);
    assertThat(site.run(4, "backup restore nas db")).contains("--into db");
    assertThat(site.run(RESTORE)).contains("db:before-restore-1");

    site.assertHolds("db", backedUp);
    site.run("snapshot rollback db:before-restore-1 --force");
    site.assertHolds("db", before);
  }

  @Test
  void aRollbackEndsARunningRestore() throws Exception {
    site.write("db", 0, 6 * MIB, 2);
    byte[] before = site.content("db");
    String job = site.json(RESTORE + " --force --rate 512KiB/s --no-wait").path("id").asText();
    site.eventually("operation show " + job, "MiB written");

    site.run("snapshot rollback db:before-restore-1");

    site.awaitJobs();
    assertThat(site.run("operation list")).contains("was rolled back");
    site.assertHolds("db", before);
    assertThat(site.run("snapshot list db")).doesNotContain("before-rollback");
  }

  @Test
  void aRestoreThatFillsTheDiskIsUndone() throws Exception {
    byte[] before = fillASmallCluster(29);

    assertThat(site.run(1, restoreById())).contains("no space left");
    site.run("snapshot rollback db:before-restore-1");

    site.assertHolds("db", before);
  }

  @Test
  void aRestoreThatLacksRoomForItsSnapshotDetachesNoHost() throws Exception {
    fillASmallCluster(31);
    awaitLogouts();
    site.run("attachment create db node");

    assertThat(site.run(4, restoreById())).contains("free space");

    assertThat(site.run("attachment list db")).contains("node");
  }

  /** Returns the content of its only volume, which has that many of its 32 MiB. */
  private byte[] fillASmallCluster(int mib) throws Exception {
    site.close();
    site = new BackupSite(files.resolve("small"), "32MiB");
    site.run(addTarget + " --take-over");
    site.run("volume create db --size 32MiB");
    site.write("db", 0, mib * MIB, 2);
    return site.content("db");
  }

  private String restoreById() throws IOException {
    String id = site.json("backup list nas").at("/backups/0/volumeId").asText();
    return "backup restore nas " + id + " --into db --force";
  }

  @Test
  void aBlockThatCannotBeReadIsReplaced() throws Exception {
    assertThat(BitRot.flip(files.resolve("first"), backedUp, MIB)).isTrue();

    assertThat(site.json(RESTORE + " --force").path("readBytes").asLong()).isEqualTo(MIB);

    site.assertHolds("db", backedUp);
  }

  @Test
  void aSmallerVolumeGrowsAndAnUnfitOneIsLeftAlone() throws Exception {
    site.run("volume create small --size 1MiB");
    site.run("volume create coarse --size 8MiB --block-size 4096");
    site.run("volume protect db");

    assertThat(site.run("backup restore nas db --into small")).contains("grows to");
    assertThat(site.run(4, "backup restore nas db --into coarse")).contains("blocks of 4096");
    assertThat(site.run(4, RESTORE + " --force")).contains("is protected");

    site.assertHolds("small", backedUp);
    site.assertHolds("coarse", new byte[8 * MIB]);
  }

  @Test
  void oneCommandRestoresALostClusterAndThenItsSuccessor() throws Exception {
    site.run("volume create log --size 1MiB");
    site.write("log", 0, 4096, 2);
    byte[] log = site.content("log");
    site.run("backup create log --to nas");
    loseTheCluster("second");

    assertThat(site.run("backup restore nas --all --dry-run")).containsPattern("db .* missing");
    assertThat(site.run("backup restore nas --label team=web")).doesNotContain("log");
    assertThat(site.run("backup restore nas --all"))
        .containsPattern("db .* skipped.*\nlog .* restored");
    site.assertHolds("db", backedUp);
    site.write("db", 0, 4096, 3);
    byte[] later = site.content("db");
    site.run("backup create db --to nas");
    loseTheCluster("third");
    site.run("volume create log --size 1MiB");

    assertThat(site.run(1, "backup restore nas --all")).contains("another volume has its name");
    site.assertHolds("db", later);
    site.run("volume delete log --yes");
    site.run("backup restore nas --all");
    site.assertHolds("log", log);
  }

  @Test
  @Tag("S11")
  void theProgressOfABackupCountsOnlyWrittenData() throws Exception {
    createSparseVolume();

    site.run("backup create sparse --rate 512KiB/s --no-wait");

    site.eventually("backup status", HALF_WAY);
  }

  @Test
  @Tag("S11")
  void theProgressOfARestoreCountsOnlyWrittenData() throws Exception {
    createSparseVolume();
    site.run("backup create sparse");

    site.run("backup restore nas sparse --as again --rate 512KiB/s --no-wait");

    site.eventually("backup status", HALF_WAY);
  }

  @Test
  @Tag("S11")
  void theOnlyTargetIsListedWithoutItsName() {
    assertThat(site.run("backup list")).contains("team=web");
  }

  @Test
  @Tag("S11")
  void aMissingDirectoryLeavesNoNewKeyBehind() {
    Path key = files.resolve("other.key");

    site.run(1, "backup target add other " + files.resolve("none") + " --key-file " + key);

    assertThat(key).doesNotExist();
  }

  private void createSparseVolume() throws Exception {
    site.run("volume create sparse --size 10GiB");
    site.write("sparse", 0, 8 * MIB, 1);
  }

  private void loseTheCluster(String next) throws Exception {
    site.close();
    site = new BackupSite(files.resolve(next));
    site.run(addTarget + " --take-over");
  }
}
