package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.backup.BackupSite;
import io.sandrift.client.BlockDevice;
import io.sandrift.load.AtLimit;
import io.sandrift.load.ensemble.ZnodeTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a standby copies when its source's volumes, or its own, change in every way. */
@Tag("S11")
@Tag("long")
class MirrorRoundsIT extends PairedSitesFixture {

  @Test
  void aRoundSendsOnlyTheChangedBlocks() throws Exception {
    sites.mirrorNewVolume("few");
    east.write("few", MIB + 8192, 4096, 1);
    east.write("few", 7 * MIB, 8192, 2);
    long before = PairedSites.copiedBytes(west);

    sites.assertSameAfterSync("few", "few");

    assertThat(PairedSites.copiedBytes(west) - before).isEqualTo(3 * 4096);
  }

  @Test
  void trimsAndGrowthReachTheStandby() throws Exception {
    sites.mirrorNewVolume("grown");
    try (BlockDevice device = east.mount("grown")) {
      device.unmap(MIB + 512, MIB + 4096);
    }
    east.run("volume resize grown --size 12MiB");
    east.write("grown", 12 * MIB - 512, 512, 3);

    sites.assertSameAfterSync("grown", "grown");
  }

  @Test
  @AtLimit("volume size")
  void aThinVolumeOf64TibIsCopiedInProportionToItsData() throws Exception {
    east.run("volume create huge --size 64TiB");
    east.write("huge", 63L << 40, 4096, 4);
    east.run("mirror create huge huge --to west --every 1h");
    east.write("huge", 31L << 40, 4096, 5);

    east.run("mirror demote huge");
    west.run("mirror promote huge");

    try (BlockDevice device = west.mount("huge")) {
      for (long tib : List.of(63L, 31L)) {
        byte[] expected = new byte[4096];
        new Random(tib == 63 ? 4 : 5).nextBytes(expected);
        ByteBuffer block = ByteBuffer.allocate(4096);
        device.read(tib << 40, block);
        assertThat(block.array()).isEqualTo(expected);
      }
    }
  }

  @Test
  void aUsersRollbackReachesTheStandby() throws Exception {
    sites.mirrorNewVolume("undone");
    east.run("snapshot create undone:good");
    east.write("undone", 0, 4 * MIB, 6);
    west.run("mirror sync undone");

    east.run("snapshot rollback undone:good --yes");

    sites.assertSameAfterSync("undone", "undone");
  }

  @Test
  void afterALossAtEitherSiteOnlyWhatDiffersIsSent() throws Exception {
    sites.mirrorNewVolume("loss");
    for (BackupSite site : List.of(east, west)) {
      site.countLoss("loss");
      east.write("loss", MIB, 4096, site.hashCode());
      long before = PairedSites.copiedBytes(west);

      sites.assertSameAfterSync("loss", "loss");

      assertThat(PairedSites.copiedBytes(west) - before).isEqualTo(MIB);
    }
  }

  @Test
  void aPointThatLosesDataWhileItIsReadIsNeverCompleted() throws Exception {
    sites.mirrorNewVolume("step4");
    east.write("step4", 0, 4 * MIB, 7);
    west.run("mirror limit east --rate 512KiB/s");
    west.run("mirror sync step4 --no-wait");
    west.eventually("mirror status step4 -o json", "\"bytes\" ?: ?[1-9]");
    String suspect = newestPoint(east, "step4");

    east.countLoss("step4");
    west.run("mirror limit east --rate none");

    west.eventually("mirror status step4", "deleted or damaged");
    sites.assertSameAfterSync("step4", "step4");
    assertThat(west.run("snapshot list step4")).doesNotContain(suspect);
  }

  @Test
  void aDeletedBaseIsReplacedByAComparison() throws Exception {
    sites.mirrorNewVolume("base");
    east.eventually("snapshot list base", "compares the whole");
    east.run("snapshot delete --yes base:" + newestPoint(east, "base"));
    east.write("base", 5 * MIB, 4096, 8);

    sites.assertSameAfterSync("base", "base");
  }

  @Test
  void aLabelCoversLaterVolumesAndNamesLabelsAndLimitsTravel() throws Exception {
    east.run("volume create disk0 --size 4MiB --label guest=100");
    east.run("mirror create guest --label guest=100 --to west --every 1h");
    east.run("volume create disk1 --size 4MiB --label guest=100");
    east.write("disk1", 0, 4096, 9);
    east.run("volume rename disk0 system");
    east.run("volume set system --max-iops 500");

    sites.assertSameAfterSync("guest", "disk1");

    JsonNode standby = west.json("volume show system");
    assertThat(standby.path("maxIops").asInt()).isEqualTo(500);
    assertThat(standby.at("/labels/guest").asText()).isEqualTo("100");
  }

  @Test
  void aVolumeThatReplacesADeletedOneTakesItsNameAndTheOldOneStaysInItsPoints() throws Exception {
    east.run("volume create twice --size 4MiB --label guest=101");
    east.write("twice", 0, 4096, 10);
    byte[] former = east.content("twice");
    east.run("mirror create twice --label guest=101 --to west --every 1h");
    String first = newestPoint(west, "twice");
    east.run("volume delete twice --yes");
    east.run("volume create twice --size 4MiB --label guest=101");
    east.write("twice", 0, 4096, 11);

    sites.assertSameAfterSync("twice", "twice");

    west.assertHolds(
        west.json("mirror test twice --point " + first).at("/clones/0").asText(), former);
  }

  @Test
  void aVolumeThatNoHourlyPointHasStaysAfterItHasLeft() throws Exception {
    sites.mirrorNewVolume("stays");
    east.run("volume create brief --size 4MiB");
    east.write("brief", 0, 4096, 17);
    east.run("mirror set stays --add brief");
    west.run("mirror sync stays");

    east.run("mirror set stays --remove brief");
    west.run("mirror sync stays");

    PairedSites.awaitState(west, "stays", "ok");
    west.run("mirror release stays brief");
    west.assertHolds("brief", east.content("brief"));
  }

  @Test
  void aTakenNameStopsTheMirrorUntilTheVolumeIsAdoptedAfterASnapshot() throws Exception {
    east.run("volume create taken --size 4MiB");
    east.write("taken", 0, MIB, 12);
    west.run("volume create taken --size 6MiB");
    west.write("taken", 0, 6 * MIB, 13);
    byte[] own = west.content("taken");
    east.run("mirror create taken taken --to west --no-wait");
    east.eventually("mirror status", "mirror adopt taken");
    west.assertHolds("taken", own);

    west.run("mirror adopt taken --yes");

    assertThat(PairedSites.standbyContent(west, "taken", "taken"))
        .isEqualTo(Arrays.copyOf(east.content("taken"), 6 * MIB));
    Matcher saved =
        Pattern.compile("taken:before-mirror-[-0-9]+").matcher(west.run("snapshot list taken"));
    assertThat(saved.find()).isTrue();
    west.run("volume create former --from " + saved.group());
    west.assertHolds("former", own);
  }

  @Test
  void aVerificationOfEqualSitesFindsNothing() throws Exception {
    sites.mirrorNewVolume("equal");

    JsonNode verified = west.json("mirror verify equal");

    assertThat(verified.has("verified")).isTrue();
    assertThat(verified.path("differingBytes").asLong()).isZero();
  }

  @Test
  void aVerificationFindsADifferenceAndTheNextRoundRepairsIt() throws Exception {
    sites.mirrorNewVolume("differs");
    writeBehindTheMirrorsBack("differs");

    west.run("mirror verify differs --no-wait");
    west.eventually("mirror status differs -o json", "\"differingBytes\" ?: ?[1-9]");

    sites.assertSameAfterSync("differs", "differs");
  }

  @Test
  void aVerificationEndsAlthoughEveryRoundTakesLongerThanTheInterval() throws Exception {
    sites.mirrorNewVolume("busy");
    Random seeds = new Random(15);
    east.write("busy", 0, MIB, seeds.nextLong());
    west.run("mirror limit east --rate 64KiB/s"); // 16 s for each round
    try {
      east.run("mirror set busy --every 10s");
      west.eventually("mirror status busy -o json", "\"bytes\" ?: ?[1-9]");

      west.run("mirror verify busy --no-wait");

      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> {
                east.write("busy", 0, MIB, seeds.nextLong());
                return west.json("mirror status busy").has("verified");
              });
    } finally {
      west.run("mirror limit east --rate none");
    }
    sites.assertSameAfterSync("busy", "busy");
  }

  @Test
  void theLastRoundOfASwitchOverDoesNotWaitForAVerification() throws Exception {
    sites.mirrorNewVolume("urgent");
    east.write("urgent", 0, MIB, 16);
    west.run("mirror limit east --rate 64KiB/s"); // 16 s for each round
    try {
      east.run("mirror set urgent --every 10s");
      west.eventually("mirror status urgent -o json", "\"bytes\" ?: ?[1-9]");
      east.write("urgent", 0, MIB, 17);
      east.run("mirror demote urgent");
      west.eventually("mirror status urgent -o json", "\"state\" ?: ?\"switching\"");

      west.run("mirror verify urgent --no-wait");

      JsonNode whenVerified =
          await()
              .atMost(Duration.ofMinutes(2))
              .pollInterval(Duration.ofSeconds(1))
              .until(() -> west.json("mirror status urgent"), status -> status.has("verified"));
      assertThat(newestPoint(whenVerified))
          .isEqualTo(newestPoint(east.json("mirror status urgent")));
    } finally {
      west.run("mirror limit east --rate none");
    }
  }

  private static String newestPoint(JsonNode status) {
    JsonNode points = status.get("points");
    return points.get(points.size() - 1).get("name").asText();
  }

  /** Changes a standby in the middle of a round, as a fault of the product or of a disk might. */
  private void writeBehindTheMirrorsBack(String name) throws Exception {
    east.write(name, 4 * MIB, 4 * MIB, 14);
    west.run("mirror limit east --rate 256KiB/s");
    west.run("mirror sync " + name + " --no-wait");
    west.eventually("mirror status " + name + " -o json", "\"bytes\" ?: ?[1-9]");
    try (CuratorFramework zookeeper = west.zookeeper()) {
      String path =
          ZnodeTree.IMPORTS.path() + "/" + west.json("volume show " + name).path("id").asText();
      byte[] mark = zookeeper.getData().forPath(path);
      zookeeper.delete().forPath(path);
      west.write(name, MIB, 4096, 15);
      zookeeper.create().forPath(path, mark);
    }
    west.run("mirror limit east --rate none");
    west.run("mirror sync " + name);
  }

  @Test
  void writesToAStandbyThatHasLostItsMarkAreSavedBeforeItIsClosedAgain() throws Exception {
    sites.mirrorNewVolume("opened");
    try (CuratorFramework zookeeper = west.zookeeper()) {
      zookeeper
          .delete()
          .forPath(
              ZnodeTree.IMPORTS.path() + "/" + west.json("volume show opened").path("id").asText());
    }
    west.write("opened", 0, 4096, 16);

    sites.assertSameAfterSync("opened", "opened");

    assertThat(west.run("snapshot list opened")).contains("opened:diverged-");
    assertThatThrownBy(() -> west.open("opened")).isInstanceOf(IOException.class);
  }

  @Test
  void aVolumeHasOnlyOneMirror() throws Exception {
    sites.mirrorNewVolume("single");

    assertThat(east.run(4, "mirror create second single --to west"))
        .contains("belongs to mirror 'single'");
  }

  private String newestPoint(BackupSite site, String mirror) throws IOException {
    JsonNode points = site.json("mirror status " + mirror).path("points");
    return points.get(points.size() - 1).path("name").asText();
  }
}
