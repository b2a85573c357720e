package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.DamageMarks;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Switch-overs, failovers and failbacks between two sites, and what a standby refuses. */
@Tag("S11")
@Tag("long")
class MirrorRolesIT extends PairedSitesFixture {

  @AfterEach
  void liftLimits() {
    sites.link.repair();
    west.run("mirror limit east --rate none");
  }

  @Test
  @Tag("main-path")
  void aSwitchOverLosesNoWriteAndReversesTheDirection() throws Exception {
    sites.mirrorNewVolume("switch");
    east.write("switch", 0, 8192, 1);
    byte[] last = east.content("switch");

    east.run("mirror demote switch");
    west.run("mirror promote switch");

    west.assertHolds("switch", last);
    assertThatThrownBy(() -> east.open("switch")).isInstanceOf(IOException.class);
    west.write("switch", 4 * MIB, 4096, 2);
    east.run("mirror sync switch");
    assertThat(PairedSites.standbyContent(east, "switch", "switch"))
        .isEqualTo(west.content("switch"));
  }

  @Test
  void aDemotionRefusesHostsUnlessItIsForcedAndThenFencesThem() throws Exception {
    sites.mirrorNewVolume("fenced");
    try (RawLogin host =
        RawLogin.to(east.portal(), VolumeName.TARGET_PREFIX + "fenced", "iqn.2026-01.test:host")) {
      assertThat(east.run(4, "mirror demote fenced")).contains("is mounted");

      east.run("mirror demote fenced --force");

      assertThat(host.isClosedWithin(30_000)).isTrue();
    }
  }

  @Test
  void aStandbyIsNotPromotedWhileTheOtherSiteIsActive() throws Exception {
    sites.mirrorNewVolume("early");

    assertThat(west.run(4, "mirror promote early")).contains("mirror demote early");
  }

  @Test
  void aDemotionCanBeTakenBack() throws Exception {
    sites.mirrorNewVolume("back");
    east.run("mirror demote back");

    east.run("mirror promote back");

    east.write("back", 0, 4096, 3);
    sites.assertSameAfterSync("back", "back");
  }

  @Test
  void aForcedPromotionDropsTheHalfCopiedPointEvenOfAProtectedVolume() throws Exception {
    sites.mirrorNewVolume("half");
    west.run("volume protect half");
    byte[] complete = east.content("half");
    east.write("half", 0, 8 * MIB, 4);
    west.run("mirror limit east --rate 64KiB/s");
    west.run("mirror sync half --no-wait");
    west.eventually("mirror status half -o json", "\"bytes\" ?: ?[1-9]");
    sites.link.cut();

    west.run("mirror promote half --force --yes");

    west.assertHolds("half", complete);
  }

  @Test
  void aDamagedPointIsNeitherTestedNorOpenedUnasked() throws Exception {
    sites.mirrorNewVolume("damaged");
    sites.link.cut();
    try (CuratorFramework zookeeper = west.zookeeper()) {
      new DamageMarks(zookeeper)
          .markAll(VolumeId.parse(west.json("volume show damaged").path("id").asText()));
    }

    assertThat(west.run(4, "mirror test damaged")).contains("may have lost data");
    assertThat(west.run(4, "mirror promote damaged --force --yes")).contains("--accept-loss");
    west.run("mirror promote damaged --force --yes --accept-loss");
  }

  @Test
  void aFailbackKeepsTheDivergedWritesAndSendsOnlyChanges() throws Exception {
    sites.mirrorNewVolume("lost");
    east.write("lost", 0, 8192, 5);
    byte[] diverged = east.content("lost");
    west.run("mirror promote lost --force --yes");
    west.write("lost", 6 * MIB, 4096, 6);
    long before = PairedSites.copiedBytes(east);

    east.run("mirror demote lost");
    east.run("mirror sync lost");

    assertThat(PairedSites.copiedBytes(east) - before).isEqualTo(4096);
    assertThat(PairedSites.standbyContent(east, "lost", "lost")).isEqualTo(west.content("lost"));
    Matcher kept = Pattern.compile("lost:diverged-[-0-9]+").matcher(east.run("snapshot list lost"));
    assertThat(kept.find()).isTrue();
    east.run("volume create rescued --from " + kept.group());
    east.assertHolds("rescued", diverged);
  }

  @Test
  void theLowerEpochOfASplitBrainRefusesNewAttachments() throws Exception {
    sites.mirrorNewVolume("split");
    west.run("mirror promote split --force --yes");
    PairedSites.awaitState(east, "split", "split");

    assertThat(east.run(4, "attachment create split host1")).contains("mirror demote split");
    west.run("attachment create split host1");
    east.eventually("cluster alerts", "MirrorSplit");
  }

  @Test
  void aStandbyRefusesEveryChangeOfItsData() throws Exception {
    sites.mirrorNewVolume("closed");
    String point = "closed:" + west.json("mirror status closed").at("/points/0/name").asText();

    for (String command :
        List.of(
            "attachment create closed host1",
            "volume resize closed --size 16MiB",
            "volume rename closed other",
            "volume delete closed --yes --force",
            "volume import closed --give-up",
            "snapshot create closed:mine",
            "snapshot rollback " + point + " --yes")) {
      assertThat(west.run(4, command)).as(command).contains("standby of mirror 'closed'");
    }
    assertThat(west.run(4, "snapshot delete --yes " + point)).contains("mirror 'closed'");
  }

  @Test
  void deletingAMirrorOpensTheStandbyAndErasesNoVolume() throws Exception {
    sites.mirrorNewVolume("ended");
    assertThat(west.run(4, "mirror delete ended --yes")).contains("active site first");

    east.run("mirror delete ended --yes");
    west.run("mirror delete ended --yes");

    west.assertHolds("ended", east.content("ended"));

    east.eventually("snapshot list ended", "No snapshots");
  }
}
