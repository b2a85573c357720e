package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Program;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.DamageMarks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups to a directory, as an administrator uses them. */
class OffsiteBackupIT {

  @TempDir private Path files;
  private Path nas;
  private String addTarget;
  private BackupSite site;

  @BeforeEach
  void addTargetAndVolume() throws Exception {
    nas = Files.createDirectory(files.resolve("nas"));
    addTarget = "backup target add nas file://" + nas + " --key-file " + files.resolve("nas.key");
    site = new BackupSite(files.resolve("first"));
    assertThat(site.run(addTarget)).contains("keep a copy outside the cluster");
    site.run("volume create db --size 6MiB --partitions 2 --max-iops 5000 --label team=web");
    site.write("db", MIB - 512, 2 * MIB, 1);
  }

  @AfterEach
  void stop() {
    site.close();
  }

  private String backUp(String volume) throws IOException {
    return site.json("backup create " + volume + " --to nas").path("backup").asText();
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> all = Files.walk(nas.resolve("data"))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  @Tag("long")
  void aNewClusterRestoresFromTheUrlAndTheKey() throws Exception {
    String first = backUp("db");
    byte[] before = site.content("db");
    site.run("volume resize db --size 8196KiB");
    site.write("db", 4 * MIB, 4096, 2);
    try (BlockDevice db = site.mount("db")) {
      db.unmap(MIB, MIB);
    }
    JsonNode second = site.json("backup create db");
    byte[] after = site.content("db");
    assertThat(second.path("readBytes").asLong()).isEqualTo(2 * MIB);
    assertThat(site.json("snapshot list db").path("snapshots")).hasSize(1);
    site.close();

    site = new BackupSite(files.resolve("second"));
    assertThat(site.run(addTarget)).contains("read only", "--take-over");
    site.run("backup restore nas db");
    site.run("backup restore nas db --as older --backup " + first);
    site.run("access open older");

    site.assertHolds("db", after);
    site.assertHolds("older", before);
    assertThat(site.run("volume show db")).contains("5000", "team=web");
  }

  @Test
  @Tag("long")
  void theManualsScriptRestoresWithoutSandrift() throws Exception {
    Program.PYTHON_FOR_BACKUPS.require();
    site.run("volume create odd --size 1030KiB");
    site.write("odd", MIB, 4096, 3);
    String id = backUp("db odd");
    for (String volume : List.of("db", "odd")) {
      Path image = files.resolve(volume + ".img");
      Tool.run(
              Duration.ofMinutes(1),
              "python3",
              "../docs/restore-backup.py",
              nas.toString(),
              files.resolve("nas.key").toString(),
              id,
              volume,
              image.toString())
          .expectSuccess();
      site.assertHolds(volume, Files.readAllBytes(image));
    }
  }

  @Test
  @Tag("long")
  void damageIsNamedSkippedOnRequestAndRepairedByTheNextBackup() throws Exception {
    // With half of the third piece zeroed, the second is the largest object.
    try (var disk = site.mount("db")) {
      disk.write(2 * MIB, ByteBuffer.allocate(MIB / 2));
    }
    String id = backUp("db");
    byte[] whole = site.content("db");
    Path largest =
        objects().stream()
            .max(Comparator.comparingLong(file -> file.toFile().length()))
            .orElseThrow();
    Files.write(largest, new byte[] {1}, StandardOpenOption.WRITE);

    assertThat(site.run(1, "backup verify nas")).contains("damaged: " + id);
    assertThat(site.run("backup list nas")).contains("damaged: bytes 1048576 to 2097151");
    site.eventually("cluster alerts", "BackupVerificationFailed");
    assertThat(site.run(1, "backup restore nas db --as copy")).contains("--skip-damaged");
    site.run("access open copy");
    assertThatThrownBy(() -> site.open("copy")).isInstanceOf(IOException.class);
    assertThat(site.run("backup restore nas db --as copy --skip-damaged"))
        .contains("bytes 1048576 to 2097151");
    site.run("access open copy");
    byte[] rest = whole.clone();
    Arrays.fill(rest, MIB, 2 * MIB, (byte) 0);
    site.assertHolds("copy", rest);

    backUp("db");
    site.eventually("backup status", "db +nas .* ok");
    site.run("backup restore nas db --as repaired --backup " + id);
    site.run("access open repaired");
    site.assertHolds("repaired", whole);
  }

  @Test
  @Tag("long")
  void aStandbyFollowsAndIsPromotedAfterTheFirstSiteIsGone() throws Exception {
    String first = backUp("db");
    try (BackupSite second = new BackupSite(files.resolve("second"))) {
      second.run(addTarget + " --read-only");
      second.run("backup follow nas db");
      assertThat(second.run(4, "volume import db --give-up")).contains("is a standby");
      assertThat(second.run(4, "volume create twin --from db")).contains("is a standby");
      second.run("snapshot create db:mine");
      assertThat(second.run(4, "snapshot rollback db:mine --force")).contains("is a standby");
      second.run("snapshot delete db:mine --yes");
      assertThatThrownBy(() -> second.open("db")).isInstanceOf(IOException.class);
      site.write("db", 5 * MIB, 4096, 2);
      second.eventually("backup status -o json", backUp("db"));
      second.eventually("snapshot list db --no-sizes", "^NAME.*\n.*\n$");

      site.run("volume resize db --size 8MiB");
      try (BlockDevice db = site.mount("db")) {
        db.unmap(MIB, MIB);
      }
      String last = backUp("db");
      byte[] expected = site.content("db");
      site.close();

      assertThat(second.run("backup promote db")).contains(last).doesNotContain(first);
      second.assertHolds("db", expected);
      assertThat(second.json("snapshot list db").path("snapshots")).isEmpty();
      second.run(4, "backup promote db");
    }
  }

  @Test
  @Tag("long")
  @Timeout(120)
  void aPromotionDoesNotWaitForAnUpdateWhoseTargetIsLost() throws Exception {
    String complete = backUp("db");
    byte[] expected = site.content("db");
    Path remote = Files.createDirectory(files.resolve("remote"));
    copyNewObjects(remote, true);
    try (BackupSite second = new BackupSite(files.resolve("second"))) {
      second.run(addTarget.replace(nas + " ", remote + " ") + " --read-only");
      second.run("backup follow nas db");
      site.write("db", 5 * MIB, 4096, 2);
      backUp("db");
      copyNewObjects(remote, false);
      second.eventually("backup status -o json", "\"jobs\" ?: ?\\[\\s*\\{");
      Files.delete(remote.resolve("sandrift.json"));
      Files.createDirectory(remote.resolve("sandrift.json"));

      assertThat(second.run("backup promote db")).contains(complete);

      second.assertHolds("db", expected);
    }
  }

  @Test
  @Tag("long")
  @Timeout(120)
  void aPromotionTakesTheNewestBackupOfATargetWhoseRootsComeSlowly() throws Exception {
    String first = backUp("db");
    site.run("backup follow nas db --as standby");
    // The root of another volume, which answers only when the test says so.
    Path slow = Files.createDirectory(nas.resolve("backups/" + VolumeId.random())).resolve(first);
    Tool.run(Duration.ofSeconds(30), "mkfifo", slow.toString()).expectSuccess();
    String newest = backUp("db");

    CompletableFuture<String> promotion;
    try (RandomAccessFile silent = new RandomAccessFile(slow.toFile(), "rw")) {
      promotion = CompletableFuture.supplyAsync(() -> site.run("backup promote standby"));
      promotion.copy().completeOnTimeout("", 4, TimeUnit.SECONDS).join();
      Files.delete(slow);
    }

    assertThat(promotion.join()).contains("equals backup " + newest);
  }

  @Test
  @Tag("long")
  @Timeout(120)
  void theStandbysOfAGroupOpenAtOneMomentThoughOnlyOneHasTheLastBackup() throws Exception {
    site.run("volume create log --size 1MiB --partitions 1");
    String common = backUp("db log");
    byte[] matching = site.content("db");
    Path remote = Files.createDirectory(files.resolve("remote"));
    copyNewObjects(remote, true);
    try (BackupSite second = new BackupSite(files.resolve("second"))) {
      second.run(addTarget.replace(nas + " ", remote + " ") + " --read-only");
      second.run("backup follow nas db");
      second.run("backup follow nas log");
      // An emptied volume needs no new objects, so only the log's part gets stuck.
      try (BlockDevice db = site.mount("db")) {
        db.unmap(0, 6 * MIB);
      }
      site.write("log", 0, 4096, 2);
      String last = backUp("db log");
      copyNewObjects(remote, false);
      second.eventually("backup status -o json", "(?s)standbys\"[^]]*" + last);

      String said = second.run("backup promote db --now");

      assertThat(said).contains("equals backup " + common, "lacks the newer backup " + last);
      assertThat(second.run("backup promote log")).contains("equals backup " + common);
      second.assertHolds("db", matching);
      second.run(said.replaceAll("(?s).*'sandrift ([^']*)'.*", "$1 --force"));
      second.assertHolds("db", site.content("db"));
    }
  }

  @Test
  @Tag("long")
  @Timeout(120)
  void aDrillDoesNotHoldTheRestOfItsGroupBack() throws Exception {
    site.run("volume create log --size 1MiB --partitions 1");
    backUp("db log");
    site.run("backup follow nas db --as drill");
    site.run("backup follow nas log --as log2");
    site.run("backup promote drill");
    site.run("backup follow nas db --as db2");
    String last = backUp("db log");

    assertThat(List.of(site.run("backup promote log2"), site.run("backup promote db2")))
        .allSatisfy(said -> assertThat(said).contains("equals backup " + last));
  }

  @Test
  @Tag("long")
  @Timeout(120)
  void aStandbyThatCannotMatchItsPromotedPartnerNeedsForce() throws Exception {
    site.run("volume create log --size 1MiB --partitions 1");
    backUp("db log");
    site.run("backup follow nas db --as db2");
    site.run("backup follow nas log --as log2");
    String alone = backUp("db");
    site.run("backup promote db2");

    assertThat(site.run(4, "backup promote log2")).contains(alone, "--force");
    site.run("backup promote log2 --force");
  }

  /** A directory in an object's place can't be read, and a job keeps trying. Roots come last. */
  private void copyNewObjects(Path to, boolean areDataReadable) throws IOException {
    try (Stream<Path> all = Files.walk(nas)) {
      for (Path file :
          all.filter(Files::isRegularFile).sorted(Comparator.reverseOrder()).toList()) {
        Path copy = to.resolve(nas.relativize(file));
        if (!Files.exists(copy)) {
          Files.createDirectories(copy.getParent());
          if (areDataReadable || !file.startsWith(nas.resolve("data"))) {
            Files.copy(file, copy);
          } else {
            Files.createDirectory(copy);
          }
        }
      }
    }
  }

  @Test
  @Tag("long")
  void aChangeToAScheduleLeavesTheRestOfIt() throws Exception {
    String schedule = "backup schedule --label team=none --to nas ";
    site.run(
        schedule
            + "--every 1d --keep 7 --at 02:30 --time-zone Asia/Tokyo --verify-every 2w --rate 1MiB/s");

    assertThat(site.run(schedule + "--every 1y --keep 3"))
        .containsPattern("2w +every 365d keep 3 at 02:30 Asia/Tokyo");
    assertThat(site.run(schedule + "--at 04:00 --verify-every never"))
        .containsPattern("never +every 365d keep 3 at 04:00 Asia/Tokyo");
    assertThat(site.json(schedule + "--time-zone UTC").path("bytesPerSecond").asLong())
        .isEqualTo(MIB);
    assertThat(site.run(schedule + "--at 05:00")).contains("never");
    assertThat(site.json(schedule + "--rate 0").path("bytesPerSecond").asLong()).isZero();
  }

  @Test
  @Tag("long")
  void aScheduleCoversItsLabelAndItsFailureIsAnAlert() throws Exception {
    site.run("volume create other --size 1MiB");
    site.run("backup schedule --label team=web --to nas --every 1w --keep 2");
    site.eventually("backup status", "db +nas +1w +\\d+ s ago +\\d+ s ago +ok\nother .* no backup");

    Files.move(nas, files.resolve("unmounted"));
    site.run("volume create late --size 1MiB --label team=web");
    site.eventually("cluster alerts", "BackupFailed.*late.*there is no directory");
    assertThat(site.json("snapshot list late").path("snapshots")).isEmpty();
  }

  @Test
  @Tag("long")
  void deletingEveryBackupEmptiesTheTargetAndAClonesFirstBackupSendsNoPiece() throws Exception {
    String original = backUp("db");
    site.run("backup collect nas");
    site.run("snapshot create db:golden");
    site.run("volume create twin --from db:golden");
    JsonNode twin = site.json("backup create twin --to nas");
    assertThat(twin.path("writtenBytes").asLong()).isLessThan(4096);

    site.run("backup delete nas db " + original + " --yes");
    site.run("backup collect nas");
    site.run("backup verify nas twin");
    site.run("backup delete nas twin " + twin.path("backup").asText() + " --yes");
    site.run("backup collect nas");
    assertThat(objects()).isEmpty();
  }

  @Test
  @Tag("long")
  @AtLimit("volume size")
  void aThinVolumeOf64TibIsReadOnlyWhereItChanged() throws Exception {
    site.run("volume create huge --size 64TiB");
    site.write("huge", (64L << 40) - MIB, MIB, 4);
    assertThat(site.json("backup create huge --to nas").path("readBytes").asLong()).isEqualTo(MIB);
    JsonNode unchanged = site.json("backup create huge --to nas");
    System.out.println("unchanged: " + unchanged);
    assertThat(unchanged.path("readBytes").asLong() + unchanged.path("writtenBytes").asLong())
        .isZero();
  }

  @Test
  @Tag("long")
  void mistakesAreExplainedAndNoSecretIsShown() throws Exception {
    Path otherKey = files.resolve("other.key");
    assertThat(site.run(4, "backup target add again file://" + nas + " --key-file " + otherKey))
        .contains("the key is wrong");
    assertThat(otherKey).doesNotExist();
    assertThat(site.run(4, "backup target add again file://" + nas + " --no-encryption"))
        .contains("are encrypted");
    assertThat(site.run(1, "backup target add gone file://" + nas + "/gone --no-encryption"))
        .contains("there is no directory");
    assertThat(site.run(3, "backup restore nas nothing")).contains("no backup of 'nothing'");
    backUp("db");
    assertThat(site.run(4, "backup restore nas db")).contains("--as");
    assertThat(site.run("audit -o json") + site.run("backup status -o json"))
        .contains("backup-targets")
        .doesNotContain(Files.readString(files.resolve("nas.key")).strip());
  }

  private void assertRestores(String arguments, byte[] expected) throws IOException {
    site.run("backup restore nas " + arguments + " --as restored");
    site.run("access open restored");
    site.assertHolds("restored", expected);
  }

  @Test
  @Tag("long")
  void aNameMeansItsLivingVolumeAfterASwap() throws Exception {
    site.run("volume create next --size 1MiB");
    site.write("next", 0, 4096, 2);
    backUp("next");
    backUp("db");
    byte[] next = site.content("next");
    site.run("volume rename db old");
    site.run("volume rename next db");

    assertThat(site.run("backup list nas old")).contains("renamed to old");
    assertRestores("db", next);
  }

  @Test
  @Tag("long")
  void aNameOfSeveralVolumesIsNotGuessed() throws Exception {
    String first = backUp("db");
    site.run("volume delete db --force --now --yes");
    site.run("volume create db --size 1MiB");
    assertThat(site.run(4, "backup restore nas db --as a")).contains("has no backup there", first);

    String second = backUp("db");
    assertThat(site.run("backup restore nas db --as b"))
        .contains("Taking backup " + second, "an earlier volume", first);

    site.run("volume delete db --force --now --yes");
    assertThat(site.run(4, "backup restore nas db")).contains("several volumes", first, second);
  }

  @Test
  @Tag("long")
  void aBackupThatRunsWhileDamageIsFoundIsWhole() throws Exception {
    backUp("db");
    Files.delete(
        objects().stream()
            .max(Comparator.comparingLong(file -> file.toFile().length()))
            .orElseThrow());
    site.write("db", 3 * MIB, 3 * MIB, 2);
    site.run("backup create db --to nas --rate 1MiB/s --no-wait");
    site.eventually("backup status", "[1-9][.0-9]* ?MiB read|[1-9] %|; 0 %");

    site.run(1, "backup verify nas");

    site.eventually("backup status", "db +nas .* ok\\s*$");
    assertRestores("db", site.content("db"));
  }

  @Test
  @Tag("long")
  void aPieceThatVanishesDuringItsBackupIsSentAgain() throws Exception {
    site.run("backup create db --to nas --rate 1MiB/s --no-wait");
    Files.delete(
        await()
            .ignoreExceptions()
            .until(
                () ->
                    objects().stream()
                        .filter(file -> !file.toString().contains("partial"))
                        .toList(),
                found -> !found.isEmpty())
            .get(0));

    site.eventually("backup status", "db +nas .* ok\\s*$");
    assertRestores("db", site.content("db"));
  }

  @Test
  @Tag("long")
  void aLossMarksBackupsAndHoldsStandbysUntilItIsAccepted() throws Exception {
    String whole = backUp("db");
    site.run("backup follow nas db --as standby");
    site.countLoss("db");
    site.eventually("cluster alerts", "BackupAfterLoss.*db");

    backUp("db");
    assertThat(site.run("backup list nas")).contains("lost after " + whole);
    assertThat(site.run("backup restore nas db --as copy --accept-loss"))
        .contains("--backup " + whole);
    site.eventually("cluster alerts", "StandbyBehind.*standby");
    assertThat(site.json("backup status").at("/standbys/0/backup").asText()).isEqualTo(whole);

    String accepted = site.json("backup accept-loss db").at("/jobs/0/backup").asText();
    site.eventually("backup status", "db +nas .* ok");
    site.eventually("backup status -o json", "\"newest\" ?: ?\"" + accepted);
    assertThat(site.run("backup promote standby")).contains(accepted).doesNotContain("behind");
  }

  @Test
  @Tag("long")
  void damageIsUsedOnlyWithConsentAndPassedOnUntilARestore() throws Exception {
    String whole = backUp("db");
    site.run("snapshot create db:monday");
    try (CuratorFramework zookeeper = site.zookeeper()) {
      new DamageMarks(zookeeper)
          .markAll(VolumeId.parse(site.json("volume show db").path("id").asText()));
    }
    site.eventually("cluster alerts", "BackupAfterLoss.*db");
    Path file = files.resolve("monday.export");

    for (String command :
        List.of(
            "volume create clone --from db:monday",
            "volume export db --snapshot monday --to " + file,
            "backup create db --to nas")) {
      assertThat(site.run(4, command)).contains("--accept-loss");
      site.run(command + " --accept-loss");
    }
    site.run("volume import imported --from " + file);
    site.run("backup restore nas db --as restored --accept-loss");
    for (String volume : List.of("clone", "imported", "restored")) {
      assertThat(site.json("volume show " + volume).has("damaged")).as(volume).isTrue();
    }

    site.run("backup restore nas db --into db --backup " + whole);
    assertThat(site.json("volume show db").has("damaged")).isFalse();
    assertThat(site.run(4, "snapshot rollback db:monday")).contains("--accept-loss");
    assertThat(site.run("snapshot rollback db:monday --accept-loss")).contains("damaged");
    site.run("backup accept-loss db");
    assertThat(site.json("volume show db").has("damaged")).isFalse();
  }

  @Test
  @Tag("long")
  void aStandbyIsPromotedWithTheDataFromBeforeALoss() throws Exception {
    backUp("db");
    byte[] whole = site.content("db");
    site.run("backup follow nas db --as standby");
    site.countLoss("db");
    site.write("db", MIB, 4096, 2);
    backUp("db");

    assertThat(site.run("backup promote standby")).contains("may have lost data");

    site.run("access open standby");
    site.assertHolds("standby", whole);
  }

  @Test
  @Tag("long")
  void aScheduleSaysWhatItReplaces() {
    site.run("backup schedule db --to nas --every 1d --keep 30");
    assertThat(site.run("backup schedule db --to nas --every 1h --keep 2"))
        .contains("replaces 'every 1d keep 30'");
  }
}
