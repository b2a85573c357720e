package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a standby keeps when the active site destroys its volumes, and how it gets rid of that. */
@Tag("D8")
@Tag("long")
class MirrorLastGoodDataIT extends PairedSitesFixture {

  @Test
  void anEmptiedMirrorAlertsAndOpensItsLastDataWithTheirLabels() throws Exception {
    east.run("volume create emptied --size 4MiB --label guest=1");
    east.run("mirror create emptied --label guest=1 --to west --every 1h");
    byte[] last = overwrite("emptied", 1);

    east.run("volume delete emptied --yes --now");

    PairedSites.awaitCause(west, "emptied", "depleted");
    west.eventually("cluster alerts", "MirrorSourceLost");
    west.run("mirror promote emptied --force --yes");
    west.assertHolds("emptied", last);
    assertThat(west.json("volume show emptied").at("/labels/guest").asText()).isEqualTo("1");
  }

  @Test
  void aReleasedVolumeIsAnOrdinaryOneWithItsPointsAsSnapshots() throws Exception {
    sites.mirrorNewVolume("freed");
    String first = PairedSites.points(west, "freed").get(0);
    byte[] last = overwrite("freed", 2);
    east.run("volume delete freed --yes");
    assertThat(PairedSites.awaitCause(west, "freed", "depleted"))
        .contains("at west, run 'sandrift mirror release freed'");

    west.run("mirror release freed");

    west.assertHolds("freed", last);
    assertOrdinary("freed", first);
    PairedSites.awaitCause(west, "freed", "empty");
  }

  @Test
  void aMirrorThatHasLostMostVolumesOpensOnlyAtANamedPoint() throws Exception {
    for (String volume : List.of("most1", "most2", "most3")) {
      east.run("volume create " + volume + " --size 4MiB");
    }
    east.run("mirror create most most1 most2 most3 --to west --every 1h");
    String whole = PairedSites.points(west, "most").get(0);
    east.run("mirror set most --remove most2,most3");
    PairedSites.awaitCause(west, "most", "depleted");

    assertThat(west.run(4, "mirror promote most --force --yes")).contains("--point " + whole);

    assertThat(west.run("mirror promote most --force --yes --point " + whole))
        .contains("open to hosts: most1, most2, most3.");
  }

  @Test
  void anOlderPointOpensUnderItsFormerNameAndTheNewestStays() throws Exception {
    sites.mirrorNewVolume("ransom");
    byte[] good = east.content("ransom");
    String point = PairedSites.points(west, "ransom").get(0);
    east.run("volume rename ransom locked");
    east.write("ransom", 0, 4 * MIB, 3);
    west.run("mirror sync ransom");
    String newest = west.json("mirror status ransom").path("opens").asText();

    west.run("mirror promote ransom --force --yes --point " + point);

    west.assertHolds("ransom", good);
    assertThat(PairedSites.points(west, "ransom")).containsSubsequence(point, newest);
  }

  @Test
  void aVolumeThatLeavesThePromotedMirrorKeepsItsPoints() throws Exception {
    east.run("volume create later --size 4MiB --label guest=2");
    east.run("mirror create later --label guest=2 --to west --every 1h");
    String point = PairedSites.points(west, "later").get(0);
    overwrite("later", 9);
    west.run("mirror promote later --force --yes");
    east.run("mirror demote later");

    west.run("volume label later guest-");
    east.run("mirror sync later");

    assertThat(west.json("snapshot show later:" + point).path("holds")).hasSize(1);
  }

  @Test
  void thePointsOfADeletedMirrorRemainAsSnapshots() throws Exception {
    sites.mirrorNewVolume("ended");
    byte[] good = east.content("ended");
    String point = PairedSites.points(west, "ended").get(0);
    overwrite("ended", 4);
    east.run("mirror delete ended --yes");
    PairedSites.awaitCause(west, "ended", "ended");

    west.run("mirror delete ended --yes");

    assertOrdinary("ended", point);
    west.run("volume create ended-good --from ended:" + point);
    west.assertHolds("ended-good", good);
  }

  @Test
  void aMirrorCanBeDeletedWithItsPoints() throws Exception {
    sites.mirrorNewVolume("tidy");
    east.run("mirror delete tidy --yes");

    west.run("mirror delete tidy --yes --delete-points");

    west.run("volume delete tidy --yes");
  }

  @Test
  void aSourceWhoseRecordHasGoneBackInTimeLeavesTheNewerDataHeld() throws Exception {
    sites.mirrorNewVolume("image");
    String id = PairedSites.points(west, "image").get(0).replaceAll(".*-(.{8}).{8}", "$1");
    byte[] newest;
    try (CuratorFramework zookeeper = east.zookeeper()) {
      String path = ZnodeTree.MIRRORS.path() + "/" + id;
      ObjectNode old = Json.read(zookeeper.getData().forPath(path), ObjectNode.class);
      newest = overwrite("image", 5);
      zookeeper.setData().forPath(path, Json.bytes(old.put("syncedAt", Instant.EPOCH.toString())));
    }
    overwrite("image", 6);

    String point =
        PairedSites.awaitCause(west, "image", "rewound").replaceAll(".*--point (\\S+)'", "$1");
    west.run("mirror release image");

    PairedSites.awaitState(west, "image", "ok");
    assertOrdinary("image", point);
    west.run("volume create image-newest --from image:" + point);
    west.assertHolds("image-newest", newest);
  }

  @Test
  void pruningDeletesOlderPointsButNeverTheNewest() throws Exception {
    sites.mirrorNewVolume("pruned");
    String oldest = PairedSites.points(west, "pruned").get(0);
    overwrite("pruned", 7);
    String newest = west.json("mirror status pruned").path("opens").asText();

    west.run("mirror prune pruned --yes");

    west.eventually("snapshot list pruned", "(?s)\\A(?!.*" + oldest + ")");
    assertThat(west.run(4, "mirror prune pruned --yes --through " + newest))
        .contains("needs its newest");
    west.run(4, "snapshot delete --yes pruned:" + newest);
  }

  @Test
  void anOlderPointsSnapshotCanBeDeleted() throws Exception {
    sites.mirrorNewVolume("by-hand");
    String oldest = PairedSites.points(west, "by-hand").get(0);
    overwrite("by-hand", 8);

    west.run("snapshot delete --yes by-hand:" + oldest);

    assertThat(PairedSites.points(west, "by-hand")).doesNotContain(oldest);
  }

  @Test
  void theActiveSiteHasNoSayInHowLongTheStandbyKeepsItsPoints() throws Exception {
    sites.mirrorNewVolume("keep");
    west.run("mirror set keep --keep 7d");

    east.run("mirror set keep --keep 1h --every 2h");
    west.run("mirror sync keep");

    assertThat(west.run("mirror status keep")).containsPattern("kept for +7 days");
  }

  /** Writes to the volume of a mirror of the same name, and returns what the standby then has. */
  private byte[] overwrite(String name, int seed) throws IOException {
    east.write(name, 0, MIB, seed);
    west.run("mirror sync " + name);
    return east.content(name);
  }

  /** An ordinary snapshot has no schedule, so nothing sweeps it. */
  private void assertOrdinary(String volume, String point) throws IOException {
    assertThat(west.json("snapshot list " + volume).path("snapshots"))
        .filteredOn(snapshot -> snapshot.path("name").asText().endsWith(point))
        .singleElement()
        .satisfies(snapshot -> assertThat(snapshot.path("schedule").asText()).isEmpty());
  }
}
