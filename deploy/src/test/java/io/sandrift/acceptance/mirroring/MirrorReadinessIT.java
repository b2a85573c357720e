package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.backup.BackupSite;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorSettings;
import io.sandrift.server.mirroring.state.SiteRole;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state is ok only if a failover would work, and the advice leads back to that. */
@Tag("D8")
@Tag("long")
class MirrorReadinessIT extends PairedSitesFixture {

  private static final String HOST = "iqn.2026-11.com.example:host1";

  @Test
  void aMistypedLabelIsEmptyAtBothSites() throws Exception {
    assertThat(east.run("mirror create typo --label gest=101 --to west"))
        .contains("Warning", "gest=101");

    west.eventually("mirror status", "typo +standby +active +empty");
    east.eventually("cluster alerts", "MirrorNotReady");
  }

  @Test
  void aCutLinkIsUnreachableAndCriticalAtTheStandby() throws Exception {
    sites.mirrorNewVolume("cut");
    sites.link.cut();
    try {
      assertThat(PairedSites.awaitCause(west, "cut", "unreachable"))
          .contains("promote cut --force");
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(
              () ->
                  assertThat(west.run("cluster alerts"))
                      .containsPattern("critical.*MirrorUnreachable|MirrorUnreachable.*critical"));
    } finally {
      sites.link.repair();
    }
    PairedSites.awaitState(west, "cut", "ok");
  }

  @Test
  void twoMirrorsOfOneNameAreReportedAndOneCanBeDeleted() throws Exception {

    west.run("volume create clash-west --size 4MiB");
    west.run("mirror create clash clash-west --to east");
    try (CuratorFramework zookeeper = east.zookeeper()) {
      // As in an old image of the east, which has a former mirror of that name.
      String id = PairedSites.points(east, "clash").get(0).replaceAll(".*-(.{8}).{8}", "$1");
      String path = ZnodeTree.MIRRORS.path() + "/";
      byte[] former =
          Json.stored(
              1,
              Mirror.create(
                  "0123abcd",
                  "clash",
                  "west",
                  new MirrorSettings(30, "a=b"),
                  SiteRole.FIRST,
                  Instant.now()));
      zookeeper
          .transaction()
          .forOperations(
              zookeeper.transactionOp().delete().forPath(path + id),
              zookeeper.transactionOp().create().forPath(path + "0123abcd", former));
    }

    assertThat(PairedSites.awaitCause(west, "clash", "stopped"))
        .contains("at east, run 'sandrift mirror delete clash'");
    east.run("mirror delete clash --yes");

    east.eventually("mirror status", "clash +standby");
  }

  @Test
  void aStandbyClosesWithItsSourceAndThenNeedsRulesOfItsOwn() throws Exception {
    sites.mirrorNewVolume("closed");

    east.run("access allow closed --initiator " + HOST);
    east.run("access close closed");

    assertThat(PairedSites.awaitCause(west, "closed", "no-access"))
        .contains("sandrift access allow closed");
    assertThat(west.json("access list closed").path("open").asBoolean(true)).isFalse();
    west.run("access allow closed --initiator " + HOST);
    PairedSites.awaitState(west, "closed", "ok");
  }

  @Test
  void aStandbyThatItsOwnAdministratorHasOpenedStaysOpen() throws Exception {
    sites.mirrorNewVolume("own");
    west.run("access open own");

    east.run("access close own");
    west.run("mirror sync own");

    assertThat(west.json("access list own").path("open").asBoolean()).isTrue();
  }

  @Test
  void anAdoptedVolumeClosesLikeItsSource() throws Exception {
    west.run("volume create adopted --size 4MiB --open");
    east.run("volume create adopted --size 4MiB");
    east.run("access close adopted");
    east.run("mirror create adopted adopted --to west --no-wait");
    PairedSites.awaitCause(west, "adopted", "stopped");

    west.run("mirror adopt adopted --yes");

    assertThat(west.json("access list adopted").path("open").asBoolean(true)).isFalse();
  }

  @Test
  void aLossAtTheStandbyIsRepairedWithoutWaitingForTheInterval() throws Exception {
    sites.mirrorNewVolume("lossy");
    String point = PairedSites.points(west, "lossy").get(0);

    west.countLoss("lossy");

    west.eventually("mirror status lossy -o json", "\"opens\" ?: ?\"(?!" + point + ")");
  }

  @Test
  void aReleasedVolumeCanJoinBesideItsSuccessor() throws Exception {
    sites.mirrorNewVolume("keyed");
    east.run("mirror demote keyed");
    west.run("mirror promote keyed");
    west.run("volume delete keyed --yes");
    PairedSites.awaitCause(east, "keyed", "depleted");
    east.run("mirror release keyed");
    east.run("volume rename keyed keyed-old");
    west.run("volume restore keyed");
    east.run("mirror sync keyed");
    west.run("mirror demote keyed");
    east.run("mirror promote keyed");

    east.run("mirror set keyed --add keyed-old");

    west.run("mirror sync keyed");
    west.eventually("mirror status", "keyed +standby +active +ok .* keyed keyed-old");
  }

  @Test
  void aVolumeForAttachedHostsNeedsNoRules() throws Exception {
    east.run("volume create attached --size 4MiB");
    east.run("access close attached");

    east.run("mirror create attached attached --to west");

    PairedSites.awaitState(west, "attached", "ok");
  }

  @Test
  void multipathAndProtectionTravelWithoutWaitingForTheInterval() throws Exception {
    sites.mirrorNewVolume("traits");

    east.run("volume set traits --multipath=true");
    east.run("volume protect traits");
    west.eventually(
        "volume show traits -o json",
        "(?s)(?=.*\"multipath\" ?: ?true)(?=.*\"protected\" ?: ?true)");

    east.run("volume unprotect traits");
    west.eventually("volume show traits -o json", "(?s)\\A(?!.*\"protected\" ?: ?true)");
  }

  @Test
  void aStandbyRefusesChangesThatTheNextRoundWouldUndo() throws Exception {
    sites.mirrorNewVolume("fixed");
    east.run("volume protect fixed");
    west.run("mirror sync fixed");

    assertThat(
            List.of(
                "volume label fixed a=b",
                "volume set fixed --max-iops 50",
                "volume set fixed --multipath=true",
                "volume unprotect fixed"))
        .allSatisfy(command -> assertThat(west.run(4, command)).contains("from site 'east'"));
  }

  @Test
  void aVolumeMovesToAnotherMirrorUnderItsName() throws Exception {
    east.run("volume create left --size 4MiB --label guest=200");
    east.run("volume create moved --size 4MiB --label guest=200");
    east.run("volume create right --size 4MiB --label guest=201");
    east.write("moved", 0, BackupSite.MIB, 1);
    east.run("mirror create vm200 --label guest=200 --to west --every 1h");
    east.run("mirror create vm201 --label guest=201 --to west --every 1h");

    east.run("volume label moved guest=201");

    west.eventually("mirror status", "vm201 +standby +active +ok .* right moved");
    sites.assertSameAfterSync("vm201", "moved");
    assertThat(west.json("volume list --label guest=200").path("volumes")).hasSize(1);
  }

  @Test
  void aLabelledVolumeOfAnotherMirrorIsReported() throws Exception {
    sites.mirrorNewVolume("both");
    east.run("volume create other --size 4MiB --label tier=tin");
    east.run("mirror create tin --label tier=tin --to west");

    east.run("volume label both tier=tin");

    assertThat(PairedSites.awaitCause(west, "tin", "incomplete"))
        .contains("belongs to mirror 'both'");
  }

  @Test
  void aPromotedSitesOwnVolumeWithTheLabelJoinsOnlyWhenItIsAdded() throws Exception {
    west.run("volume create payroll --size 4MiB --label tier=iron");
    east.run("volume create store --size 4MiB --label tier=iron");
    east.run("mirror create iron --label tier=iron --to west");
    east.run("mirror demote iron");

    west.run("mirror promote iron");

    east.run("mirror sync iron");
    assertThat(east.run("volume list")).doesNotContain("payroll");
    assertThat(PairedSites.awaitCause(west, "iron", "incomplete"))
        .contains("'sandrift mirror set iron --add payroll'");

    west.run("mirror set iron --add payroll");

    east.eventually("mirror status", "iron +standby +active +ok .* payroll");
  }

  @Test
  void twoMirrorsWithOneLabelAreToldToEndOne() throws Exception {
    east.run("volume create shared --size 4MiB --label tier=lead");
    east.run("mirror create lead1 --label tier=lead --to west");

    east.run("mirror create lead2 --label tier=lead --to west");

    assertThat(PairedSites.awaitCause(west, "lead2", "incomplete"))
        .contains("at east, run 'sandrift mirror delete lead2'");
  }

  @Test
  void anAttachedVolumeThatHasTheNameIsToBeDetachedFirst() throws Exception {
    west.run("volume create busy --size 4MiB");
    west.run("attachment create busy host1");
    east.run("volume create busy --size 4MiB");
    east.run("mirror create busy busy --to west --no-wait");
    assertThat(PairedSites.awaitCause(west, "busy", "stopped"))
        .contains("'sandrift attachment delete busy host1'");

    west.run("attachment delete busy host1");

    west.eventually("mirror status busy -o json", "volume rename busy");
  }

  @Test
  void aNewNameThatIsTakenIsReportedAndGivenOnceItIsFree() throws Exception {
    sites.mirrorNewVolume("former");
    west.run("volume create wanted --size 4MiB");
    east.run("volume rename former wanted");
    assertThat(PairedSites.awaitCause(west, "former", "name-taken"))
        .contains("volume rename wanted");

    west.run("volume rename wanted aside");

    west.eventually("mirror status", "former +standby +active +ok .* wanted");
  }

  @Test
  void aNamedVolumeThatIsRestoredFromTheTrashJoinsAgain() throws Exception {
    sites.mirrorNewVolume("undone");
    assertThat(east.run("volume delete undone --yes")).contains("belongs to mirror 'undone'");
    PairedSites.awaitCause(west, "undone", "depleted");

    east.run("volume restore undone");

    west.eventually("mirror status", "undone +standby +active +ok");
    sites.assertSameAfterSync("undone", "undone");
  }

  @Test
  void anOlderPointShowsTheTimeOfItsDataAndNotOfItsArrival() throws Exception {
    sites.mirrorNewVolume("dated");
    JsonNode first = west.json("mirror status dated").at("/points/0");
    east.write("dated", 0, 4096, 2);

    west.run("mirror sync dated");

    assertThat(Instant.parse(west.json("mirror status dated").at("/points/0/taken").asText()))
        .isBeforeOrEqualTo(Instant.parse(first.path("taken").asText()));
  }

  @Test
  void aForcedPromotionKeepsAndAuditsTheTimeOfItsData() throws Exception {
    sites.mirrorNewVolume("timed");
    JsonNode before = west.json("mirror status timed").at("/points/0");

    JsonNode after = west.json("mirror promote timed --force --yes").at("/points/0");

    assertThat(after.path("taken")).isEqualTo(before.path("taken"));
    assertThat(west.run("audit -o json")).contains(before.path("taken").asText());
  }

  @Test
  void theSiteThatTookOverLastIsDemotedOnlyWithConsent() throws Exception {
    sites.mirrorNewVolume("twins");
    west.run("mirror promote twins --force --yes");

    assertThat(west.run(2, "mirror demote twins")).contains("this is west", "demote east instead");

    assertThat(west.json("mirror status twins").path("role").asText()).isEqualTo("active");
  }

  @Test
  void demotingAStandbySaysThatNothingWasChanged() throws Exception {
    sites.mirrorNewVolume("idle");

    assertThat(west.run("mirror demote idle")).contains("nothing was changed");
  }
}
