package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.OldSnapshots;
import io.sandrift.acceptance.backup.BackupSite;
import io.sandrift.load.AtLimit;
import io.sandrift.volume.lineage.LineageLimits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Mirrors whose volumes have as many snapshots as the limits allow. */
@Tag("long")
@Tag("D8")
class MirrorLimitsIT extends PairedSitesFixture {
  private static void addSnapshots(BackupSite site, List<String> volumes, int count)
      throws Exception {
    try (CuratorFramework zookeeper = site.zookeeper()) {
      OldSnapshots.add(zookeeper, volumes, count);
    }
  }

  @Test
  @Timeout(600)
  @AtLimit({"mirrors", "snapshots per volume"})
  void sixtyFourVolumesWithAllTheirSnapshotsSwitchOverAndBack() throws Exception {
    List<String> volumes =
        IntStream.range(0, 64).mapToObj(i -> OldSnapshots.longestName("v" + i)).toList();
    String labels =
        IntStream.range(0, 8)
            .mapToObj(i -> " --label k" + i + "=" + "v".repeat(247))
            .collect(Collectors.joining());
    for (String volume : volumes) {
      east.run("volume create " + volume + " --size 8MiB --partitions 1" + labels);
    }
    east.run("mirror create full " + String.join(" ", volumes) + " --to west --every 1h");
    addSnapshots(east, volumes, LineageLimits.MAX_SNAPSHOTS);
    addSnapshots(west, volumes, LineageLimits.MAX_SNAPSHOTS);
    String last = volumes.get(63);

    east.write(last, 0, BackupSite.MIB, 1);
    byte[] written = east.content(last);
    east.run("mirror demote full --yes");
    west.run("mirror promote full");
    west.assertHolds(last, written);

    west.write(last, 0, BackupSite.MIB, 2);
    written = west.content(last);
    west.run("mirror demote full --yes");
    east.run("mirror promote full");
    east.assertHolds(last, written);
  }

  /** The second command does what the mirror's leader does with a closing that takes long. */
  @Test
  @Timeout(300)
  void aSlowDemotionSucceedsIfSomebodyElseTakesTheFinalPoint() throws Exception {
    List<String> volumes = IntStream.range(0, 16).mapToObj(i -> "slow" + i).toList();
    for (String volume : volumes) {
      east.run("volume create " + volume + " --size 8MiB --partitions 1");
    }
    east.run("mirror create slow " + String.join(" ", volumes) + " --to west --every 1h");
    addSnapshots(east, volumes, LineageLimits.MAX_SNAPSHOTS);

    CompletableFuture<String> first =
        CompletableFuture.supplyAsync(() -> east.run("mirror demote slow --yes"));
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(() -> east.run("mirror status slow").matches("(?s).*(closing|demoted).*"));
    east.run("mirror demote slow --yes");

    assertThat(first.get()).contains("demoted");
  }

  @Test
  void aDemotionThatCouldTakeNoFinalPointLeavesTheSiteOpen() throws Exception {
    sites.mirrorNewVolume("stuffed");
    addSnapshots(east, List.of("stuffed"), LineageLimits.MAX_ENTRIES_WITH_RESERVE);
    assertThat(east.run(4, "mirror demote stuffed --yes")).contains("which is the limit");
    east.write("stuffed", 0, BackupSite.MIB, 1);
  }

  @Test
  void aFormerSourceWithAllItsSnapshotsSavesItsDivergedData() throws Exception {
    sites.mirrorNewVolume("split");
    addSnapshots(east, List.of("split"), LineageLimits.MAX_SNAPSHOTS);
    west.run("mirror promote split --force --yes");
    east.write("split", 0, BackupSite.MIB, 1);
    east.run("mirror demote split --yes");
    east.eventually("snapshot list split", "diverged-");
  }

  @Test
  void aScheduleThatHeadsForTheLimitIsToldAtOnce() throws Exception {
    sites.mirrorNewVolume("planned");
    addSnapshots(east, List.of("planned"), 100);
    assertThat(east.run("snapshot schedule planned --every 1h --keep 450"))
        .contains(
            "will reach the limit of 512 snapshots within 18 days; delete 39 other snapshots");
    east.eventually("cluster alerts", "SnapshotLimitNear.*planned");
  }
}
