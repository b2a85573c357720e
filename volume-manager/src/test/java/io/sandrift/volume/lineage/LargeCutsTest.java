package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.load.AtLimit;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.LineageException.Reason;
import io.sandrift.volume.partition.FaultInjectingZooKeeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cuts whose lists of snapshots don't fit into one transaction. */
@Tag("S11")
class LargeCutsTest extends WithLineages {
  private static final Labels GOLD = new Labels(Map.of("tier", "gold"));

  private List<Volume> volumes;
  private List<SnapshotName> names;

  /** Three lists of 400 KB. */
  private void createLargeLineages() throws Exception {
    createVolumes(3, LineageLimits.MAX_ENTRIES - 2, 0);
  }

  private void createVolumes(int count, int helpers, int snapshots) throws Exception {
    volumes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Volume volume = placed(SnapshotHistory.longestName("v" + i));
      SnapshotHistory.add(zookeeper, volume, snapshots, "");
      SnapshotHistory.add(zookeeper, volume, helpers, SnapshotPoint.MIRROR);
      volumes.add(volume);
    }
    volumes.sort(Comparator.comparing(volume -> volume.lineage().toString()));
    names =
        volumes.stream()
            .map(volume -> new SnapshotName(volume.name(), SnapshotHistory.longestName("new")))
            .toList();
  }

  private PendingSnapshots beginAll() {
    return lineages.begin(names, "", any -> {});
  }

  private List<SnapshotPoint> newPoints() {
    return lineages.all().stream()
        .flatMap(lineage -> lineage.points().stream())
        .filter(point -> point.name().startsWith("new"))
        .toList();
  }

  private void assertAllReady(Labels expected) {
    assertThat(newPoints())
        .hasSameSizeAs(volumes)
        .allMatch(point -> point.state() == SnapshotPoint.State.READY);
    for (SnapshotName name : names) {
      assertThat(lineages.label(name, MissingNode.getInstance())).isEqualTo(expected);
    }
    assertThat(lineages.partlyFinished()).isEmpty();
  }

  /** As a coordinator does that dies right afterwards. */
  private void decide(CuratorFramework client, PendingSnapshots taking) {
    new Cuts(client, () -> now, Duration.ZERO).decide(taking, GOLD, Precondition.NONE);
  }

  @Test
  @Tag("long")
  @AtLimit("snapshots per volume")
  void sixtyFourVolumesGetTheirLastSnapshotsTogetherWithTheLongestLabels() throws Exception {
    createVolumes(64, 0, LineageLimits.MAX_SNAPSHOTS - 1);
    Map<String, String> longest = new HashMap<>();
    IntStream.range(0, 8).forEach(i -> longest.put("k" + i, "v".repeat(247)));
    lineages.finish(beginAll(), new Labels(longest));
    assertAllReady(new Labels(longest));
  }

  @Test
  void allSnapshotsHaveOneTime() throws Exception {
    createLargeLineages();
    Lineages ticking = new Lineages(zookeeper, () -> now = now.plusSeconds(1), Duration.ZERO);
    ticking.begin(names, "", any -> {});
    assertThat(newPoints())
        .hasSize(3)
        .extracting(SnapshotPoint::taken)
        .containsOnly(newPoints().get(0).taken());
  }

  @Test
  void aLateRefusalLeavesNoSnapshot() throws Exception {
    createLargeLineages();
    Consumer<Volume> refusesOnceOthersHaveBegun =
        volume -> {
          if (newPoints().size() == 2) {
            throw new LineageException(Reason.REFUSED, "an import has begun");
          }
        };
    assertRefused(
        Reason.REFUSED, "import", () -> lineages.begin(names, "", refusesOnceOthersHaveBegun));
    assertThat(newPoints()).isEmpty();
  }

  @Test
  void aCoordinatorThatDiesBeforeItsDecisionLeavesNoSnapshot() throws Exception {
    createLargeLineages();
    beginAll();
    lineages.removeOrphans(Set.of());
    assertThat(newPoints()).isEmpty();
  }

  @Test
  void aCoordinatorThatDiesAfterItsDecisionLeavesAllSnapshots() throws Exception {
    createLargeLineages();
    decide(zookeeper, beginAll());
    lineages.removeOrphans(Set.of());
    assertAllReady(GOLD);
  }

  @Test
  void aDecisionThatComesJustBeforeTheAbandoningWins() throws Exception {
    createLargeLineages();
    PendingSnapshots taking = beginAll();
    try (FaultInjectingZooKeeper client = meddled()) {
      new Cuts(client.overtakenBy(() -> decide(zookeeper, taking)), () -> now, Duration.ZERO)
          .abandon(taking);
    }
    assertThat(newPoints()).hasSize(3);
  }

  @Test
  void anAbandoningThatComesJustBeforeTheDecisionWins() throws Exception {
    createLargeLineages();
    PendingSnapshots taking = beginAll();
    PendingSnapshots last = new PendingSnapshots(taking.lineages().subList(2, 3));
    try (FaultInjectingZooKeeper client = meddled()) {
      CuratorFramework late = client.overtakenBy(() -> lineages.abandon(last));
      assertRefused(Reason.BUSY, "abandoned", () -> decide(late, taking));
    }
    assertThat(lineages.partlyFinished()).isEmpty();
  }

  @Test
  void aDecisionWhoseAnswerIsLostIsMadeOnce() throws Exception {
    createLargeLineages();
    PendingSnapshots taking = beginAll();
    try (FaultInjectingZooKeeper client = meddled()) {
      decide(client.losingAnAnswer(), taking);
    }
    assertThat(new CutDecisions(zookeeper).all()).hasSize(1);
  }

  @Test
  void nothingIsDecidedIfThePreconditionHasEnded() throws Exception {
    createLargeLineages();
    PendingSnapshots taking = beginAll();
    Precondition ending = outdatedAtOnce();
    Cuts cuts = new Cuts(zookeeper, () -> now, Duration.ZERO);
    assertThatThrownBy(() -> cuts.decide(taking, GOLD, ending)).hasMessageContaining("has ended");
    assertThat(lineages.partlyFinished()).isEmpty();
  }

  @Test
  void aVolumeThatIsDeletedAfterTheDecisionHoldsUpNoOther() throws Exception {
    createLargeLineages();
    decide(zookeeper, beginAll());
    catalog.delete(volumes.remove(0).name());
    names = names.subList(1, 3);
    lineages.removeOrphans(Set.of());
    assertAllReady(GOLD);
  }
}
