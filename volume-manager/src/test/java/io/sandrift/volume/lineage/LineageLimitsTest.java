package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.LineageException.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LineageLimitsTest extends WithLineages {
  private void take(CutRequest request) {
    lineages.finish(lineages.begin(request, any -> {}), Labels.NONE);
  }

  private static CutRequest request(String name, String schedule) {
    return CutRequest.of(List.of(SnapshotName.parse(name)), schedule, any -> {});
  }

  @Test
  @AtLimit("snapshots per volume")
  void aVolumeTakesItsLastSnapshotBesideRecoveryPointsAndNoMore() {
    SnapshotHistory.add(zookeeper, db, LineageLimits.MAX_SNAPSHOTS - 1, "");
    SnapshotHistory.add(zookeeper, db, 200, SnapshotPoint.MIRROR);
    take("db:last");
    assertRefused(Reason.REFUSED, "512 snapshots", () -> take("db:more"));
    assertRefused(Reason.REFUSED, "512 snapshots", () -> take(request("db:auto", "1d")));
  }

  @Test
  void backupsMirrorsAndClonesWorkAtTheLimitOfSnapshots() {
    SnapshotHistory.add(zookeeper, db, LineageLimits.MAX_SNAPSHOTS, "");
    take(request("db:a", SnapshotPoint.BACKUP));
    take(request("db:b", SnapshotPoint.MIRROR));
    take(request("db:c", "").usingReserve());
    assertThat(lineage().snapshotsOf(db.id())).hasSize(LineageLimits.MAX_SNAPSHOTS + 3);
  }

  @Test
  void theCheckBeforeACutRefusesItAndChangesNothing() {
    SnapshotHistory.add(
        zookeeper, db, LineageLimits.MAX_ENTRIES_WITH_RESERVE - 2, SnapshotPoint.MIRROR);
    Lineage before = lineage();
    lineages.requirePossible(request("db:last", SnapshotPoint.MIRROR));
    assertThat(lineage()).isEqualTo(before);
    take(request("db:last", SnapshotPoint.MIRROR));
    assertRefused(
        Reason.REFUSED,
        "5632",
        () -> lineages.requirePossible(request("db:more", SnapshotPoint.MIRROR)));
  }

  /** Fills the lineage, in which a clone then has the last snapshot. */
  private void reachTheLimitOfEntries() {
    take("db:monday");
    cloned("test");
    SnapshotHistory.add(zookeeper, db, LineageLimits.MAX_ENTRIES - 4, "");
    take("test:last");
  }

  @Test
  void usersAddNothingToAFullLineage() {
    reachTheLimitOfEntries();
    assertRefused(Reason.REFUSED, "4096", () -> take("test:more"));
    assertRefused(Reason.REFUSED, "4096", () -> cloned("other"));
    assertRefused(Reason.REFUSED, "4096", () -> lineages.rollback(MONDAY, any -> {}));
  }

  @Test
  void aStandbyInAFullLineageStillReturnsToItsPoint() {
    reachTheLimitOfEntries();
    Lineage restored = lineages.rollbackStandby(MONDAY, any -> {}, Precondition.NONE);
    assertThat(restored.branchOf(db.id()).orElseThrow().origin()).isEqualTo(1);
  }

  /** Clones with the longest names take the most bytes for each entry. */
  @Test
  @AtLimit("snapshots, clones and rollbacks of related volumes")
  void theLargestLineageFitsIntoATransactionWithTheLabelsOfSixtyFourSnapshots() {
    take("db:monday");
    Lineage lineage =
        SnapshotHistory.with(
            lineage(),
            db,
            LineageLimits.MAX_ENTRIES_WITH_RESERVE - LineageLimits.MAX_ENTRIES,
            SnapshotPoint.MIRROR);
    List<Branch> branches = new ArrayList<>(lineage.branches());
    List<Volume> clones = new ArrayList<>();
    long number = lineage.number();
    while (branches.size() < LineageLimits.MAX_ENTRIES - 1) {
      VolumeId id = VolumeId.random();
      clones.add(new Volume(id, spec(SnapshotHistory.longestName("c" + number)), now, 0, db.id()));
      branches.add(new Branch(++number, lineage.number(), id));
    }
    Lineage full = new Lineage(db.id(), 0, number, branches, lineage.points());

    assertThat(LineageLimits.requireEntries(full, db)).isSameAs(full);
    assertThat(StoredLineage.plain(db.id()).next(full, clones, 1).encode().length + 64 * 2300)
        .isLessThan(960_000);
  }
}
