package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.BitRot;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores with default options, where the target or the volume has lost data. */
@Tag("S11")
@Tag("long")
@Timeout(180)
class BackupSafetyIT {
  private static final String HOST = "iqn.2026-11.io.sandrift:client";

  @TempDir private Path files;
  private Path nas;
  private String addTarget;
  private BackupSite site;

  @BeforeEach
  void addTargetAndVolume() throws Exception {
    nas = Files.createDirectory(files.resolve("nas"));
    addTarget = "backup target add nas " + nas + " --key-file " + files.resolve("nas.key");
    site = new BackupSite(files.resolve("first"));
    site.run(addTarget);
    site.run("volume create db --size 4MiB --partitions 1 --label proxmox/guest=100");
    site.write("db", 0, MIB, 1);
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @Test
  void aBackupSendsAPieceAgainThatTheTargetHasLostSinceTheLastOne() throws Exception {
    backUp();
    Files.delete(objectsBySize().get(0));
    site.write("db", 2 * MIB, 4096, 2);

    backUp();

    assertRestores("", site.content("db"));
  }

  @Test
  void aBackupDoesNotBuildOnLostIndexPages() throws Exception {
    backUp();
    for (Path object : objectsBySize()) {
      Files.delete(object);
    }

    backUp();

    assertRestores("", site.content("db"));
  }

  @Test
  void theLastRestorableBackupDoesNotExpireInFavourOfACorruptOne() throws Exception {
    byte[] first = site.content("db");
    site.run("backup schedule db --to nas --every 365d --keep 1");
    site.eventually("backup status", "ago +\\d+ s ago +ok");
    String good = backupIds().get(0);
    List<Path> old = objectsBySize();
    site.write("db", 0, MIB, 2);
    backUp();
    Path added = objectsBySize().stream().filter(its -> !old.contains(its)).findFirst().get();
    Files.write(added, new byte[] {1});

    // The next scheduled backup shares the corrupt piece, and is the only one that the rule keeps.
    site.run("backup schedule db --to nas --every 1m --keep 1 --prune");

    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> site.run("cluster alerts").contains("BackupVerificationFailed"));
    assertRestores("--backup " + good, first);
  }

  @Test
  void aBackupThatIsKnownToBeDamagedOverwritesNothing() throws Exception {
    backUp();
    Files.delete(objectsBySize().get(0));
    site.run(1, "backup verify nas");
    site.write("db", 0, 2 * MIB, 2);
    byte[] before = site.content("db");

    assertThat(site.run(4, "backup restore nas db --into db --force")).contains("is damaged");

    site.assertHolds("db", before);
  }

  @Test
  void aBackupThatFollowsALossIsRestoredOnlyWithConsent() throws Exception {
    String good = backUp();
    site.countLoss("db");
    backUp();
    site.close();
    site = new BackupSite(files.resolve("second"));
    site.run(addTarget + " --take-over");

    assertThat(site.run(4, "backup restore nas db")).contains("--backup " + good);
    assertThat(site.run(1, "backup restore nas --all")).contains("unclear", "--backup " + good);
    assertThat(site.run("backup restore nas --all --accept-loss")).contains("restored");
  }

  @Test
  void aStandbyDoesNotBeginWithABackupThatFollowsALoss() throws Exception {
    String good = backUp();
    site.countLoss("db");
    backUp();
    site.run("backup delete nas db " + good + " --yes");

    assertThat(site.run(4, "backup follow nas db --as standby")).contains("--accept-loss");
  }

  @Test
  void aPromotedStandbyKeepsOutAHostThatItsSourceHasDenied() throws Exception {
    assertPromotedStandbyRefusesTheHost(
        "access deny db --initiator " + HOST + " --disconnect", second -> {});
  }

  @Test
  void aStandbyOfAnEarlierVersionIsClosedWithItsSource() throws Exception {
    assertPromotedStandbyRefusesTheHost(
        "access close db --disconnect", BackupSafetyIT::forgetInheritance);
  }

  @Test
  void aStandbyOfAnEarlierVersionIsClosedWithItsSourceLongAfterTheUpgrade() throws Exception {
    assertPromotedStandbyRefusesTheHost(
        "access close db --disconnect",
        second -> {
          forgetInheritance(second);
          awaitInheritance(second);
        });
  }

  private static void awaitInheritance(BackupSite second) {
    try (CuratorFramework zookeeper = second.zookeeper()) {
      String id = second.json("volume show db").path("id").asText();
      String path = ZnodeTree.BACKUP_STANDBYS.path() + "/" + id;
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () ->
                  Json.read(zookeeper.getData().forPath(path), ObjectNode.class)
                      .hasNonNull("inherited"));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private void assertPromotedStandbyRefusesTheHost(String revoke, Consumer<BackupSite> prepare)
      throws Exception {
    backUp();
    try (BackupSite second = new BackupSite(files.resolve("second"))) {
      second.run(addTarget + " --read-only");
      second.run("backup follow nas db");
      prepare.accept(second);
      site.run(revoke);
      backUp();

      second.run("backup promote db");

      assertThatThrownBy(() -> second.open("db")).hasMessageContaining("isn't open to");
    }
  }

  private static void forgetInheritance(BackupSite second) {
    try (CuratorFramework zookeeper = second.zookeeper()) {
      String id = second.json("volume show db").path("id").asText();
      for (ZnodeTree tree : List.of(ZnodeTree.ACCESS, ZnodeTree.BACKUP_STANDBYS)) {
        String path = tree.path() + "/" + id;
        ObjectNode stored = Json.read(zookeeper.getData().forPath(path), ObjectNode.class);
        assertThat(stored.remove("inherited")).isNotNull();
        zookeeper.setData().forPath(path, Json.bytes(stored));
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aScheduleBacksUpTheDisksOfAGuestTogether() throws Exception {
    site.run("volume create log --size 1MiB --partitions 1 --label proxmox/guest=100");

    site.run("backup schedule --service-class default --to nas --every 365d --keep 1");

    await().atMost(Duration.ofMinutes(1)).until(() -> backupIds().size() == 2);
    assertThat(backupIds()).containsOnly(backupIds().get(0));
  }

  @Test
  void aGroupThatIsTooLargeFailsAndStillGetsItsBackups() throws Exception {
    growGroupTo(65);

    site.run("backup schedule --service-class default --to nas --every 365d --keep 1");

    await().atMost(Duration.ofMinutes(2)).until(() -> backupIds().size() == 65);
    site.eventually("cluster alerts", "BackupFailed.*more than 64 volumes");
    assertThat(site.json("backup list nas").findValuesAsText("incomplete"))
        .hasSize(65)
        .containsOnly("true");
    assertRestores("", site.content("db"));
  }

  private void growGroupTo(int volumes) {
    for (int i = 1; i < volumes; i++) {
      site.run("volume create v" + i + " --size 1MiB --partitions 1 --label proxmox/guest=100");
    }
  }

  @Test
  void anUnreadableDiskDoesNotStopTheBackupsOfItsGuestsOtherDisks() throws Exception {
    site.run("volume create log --size 1MiB --partitions 1 --label proxmox/guest=100");
    assertThat(BitRot.flip(files.resolve("first"), site.content("db"), 4096)).isTrue();

    site.run("backup schedule --service-class default --to nas --every 365d --keep 1");

    site.eventually("cluster alerts", "BackupFailed.*db");
    assertThat(site.json("backup list nas log").at("/backups/0/incomplete").asBoolean()).isTrue();
  }

  @Test
  void aFailingDiskAddsNoBackupsOfDisksThatAreNotDue() throws Exception {
    site.run("volume create cache --size 1MiB --partitions 1 --label proxmox/guest=100");
    site.run("backup schedule cache --to nas --every 365d --keep 1");
    site.eventually("backup status", "ago +\\d+ s ago +ok");
    List<String> before = backupIds();
    assertThat(BitRot.flip(files.resolve("first"), site.content("db"), 4096)).isTrue();

    site.run("backup schedule db --to nas --every 365d --keep 1");

    site.eventually("cluster alerts", "BackupFailed.*db");
    assertThat(backupIds()).isEqualTo(before);
  }

  private String backUp() throws IOException {
    return site.json("backup create db --to nas").path("backup").asText();
  }

  private List<String> backupIds() throws IOException {
    return site.json("backup list nas").path("backups").findValuesAsText("id");
  }

  /** The largest first, which are the pieces. */
  private List<Path> objectsBySize() throws IOException {
    try (Stream<Path> all = Files.walk(nas.resolve("data"))) {
      return all.filter(Files::isRegularFile)
          .sorted(Comparator.comparingLong(file -> -file.toFile().length()))
          .toList();
    }
  }

  private void assertRestores(String options, byte[] expected) throws IOException {
    site.run(("backup restore nas db --as restored " + options).strip());
    site.run("access open restored");
    site.assertHolds("restored", expected);
  }
}
