package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class FoldRulesTest {

  private Instant now = Instant.parse("2026-12-01T09:30:00Z");
  private final Volume db = volume();
  private Lineage lineage = Lineage.plain(db.id());

  @Test
  void fiveThousandRollbacksLeaveTheRecordsOfOne() {
    for (int i = 0; i < 5000; i++) {
      rollBackAndDelete(db);
      foldAtTheLimit();
    }
    fold();
    assertThat(lineage.branches()).hasSize(2);
    assertThat(lineage.points()).hasSize(1);
  }

  @Test
  void fiveThousandClonesOfClonesLeaveTheRecordsOfOne() {
    Volume last = db;
    for (int i = 0; i < 5000; i++) {
      Volume clone = cloneOf(last, "s");
      lineage = LineageRules.without(lineage, Set.of(last.id()));
      last = clone;
      foldAtTheLimit();
    }
    fold();
    assertThat(lineage.branches()).hasSize(2);
    assertThat(lineage.points()).hasSize(1);
  }

  @Test
  void everyFoldedBranchIsRecognisedLaterAndNoOther() {
    Set<Long> folded = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      rollBackAndDelete(db);
      folded.addAll(FoldRules.foldable(lineage));
      fold();
    }
    LongPredicate isFolded = FoldRules.mayHaveBeenFolded(lineage);
    assertThat(folded).hasSize(19).allMatch(isFolded::test);
    assertThat(lineage.branches()).noneMatch(branch -> isFolded.test(branch.number()));
  }

  @Test
  void aBranchThatARollbackToAKeptSnapshotDroppedDoesNotCountAsFolded() {
    take(db, "golden");
    lineage = LineageRules.rollBack(lineage, db, "golden", now);
    long dropped = lineage.branchOf(db.id()).orElseThrow().number();
    lineage = LineageRules.rollBack(lineage, db, "golden", now);
    assertThat(FoldRules.mayHaveBeenFolded(lineage).test(dropped)).isFalse();
  }

  @Test
  void relativesAndAKeptSnapshotDoNotHoldFoldingUp() {
    Volume clone = cloneOf(db, "golden");
    for (int i = 0; i < 200; i++) {
      rollBackAndDelete(db);
      rollBackAndDelete(clone);
      fold();
    }
    assertThat(lineage.views().values()).allMatch(view -> view.depth() <= 3);
  }

  @Test
  void aBranchStaysWhileASnapshotTellsItFromTheOneBefore() {
    take(db, "kept");
    lineage = LineageRules.rollBack(lineage, db, "kept", now);
    rollBackAndDelete(db);
    assertThat(FoldRules.foldable(lineage)).isEmpty();
    lineage = LineageRules.delete(lineage, db, "kept");
    assertThat(FoldRules.foldable(lineage)).hasSize(1);
  }

  @Test
  void aBranchStaysWhileASiblingBeganFromTheSamePoint() {
    Volume sibling = cloneOf(db, "fork");
    lineage = LineageRules.rollBack(lineage, db, "fork", now);
    lineage = LineageRules.delete(lineage, db, "fork");
    rollBackAndDelete(db);
    assertThat(FoldRules.foldable(lineage)).isEmpty();
    lineage = LineageRules.without(lineage, Set.of(sibling.id()));
    assertThat(FoldRules.foldable(lineage)).hasSize(1);
  }

  @Test
  void aLineageKeepsItsLatestLongLivedBranchesForARestoredDirectory() {
    List<Long> nightly = new ArrayList<>();
    for (int day = 0; day < 100; day++) {
      now = now.plus(Duration.ofDays(1));
      rollBackAndDelete(db);
      nightly.add(lineage.number());
      lineage = FoldRules.fold(lineage, FoldRules.foldableNow(lineage, now));
    }
    assertThat(lineage.branches().stream().skip(1).map(Branch::number))
        .containsExactlyElementsOf(nightly.subList(83, 100));
  }

  @Test
  void aLineageKeepsNoShortLivedBranches() {
    for (int i = 0; i < 5; i++) {
      rollBackAndDelete(db);
    }
    assertThat(FoldRules.foldableNow(lineage, now)).hasSize(4);
  }

  @Test
  void onlyBranchesThatTheStoresHaveEmptiedLeave() {
    rollBackAndDelete(db);
    rollBackAndDelete(db);
    Set<Long> emptied = FoldRules.foldable(lineage);
    long later = lineage.branchOf(db.id()).orElseThrow().number();
    rollBackAndDelete(db);
    assertThat(FoldRules.fold(lineage, emptied).branches())
        .extracting(Branch::number)
        .containsExactly(0L, later, lineage.number());
  }

  private void rollBackAndDelete(Volume volume) {
    take(volume, "safe");
    lineage = LineageRules.rollBack(lineage, volume, "safe", now);
    lineage = LineageRules.delete(lineage, volume, "safe");
  }

  private Volume cloneOf(Volume parent, String snapshot) {
    Volume clone = volume();
    take(parent, snapshot);
    lineage = LineageRules.branch(lineage, parent, snapshot, clone.id(), now);
    return clone;
  }

  private void foldAtTheLimit() {
    if (FoldRules.isNeededFor(lineage, lineage.number())) {
      fold();
    }
  }

  private void fold() {
    lineage = FoldRules.fold(lineage, FoldRules.foldable(lineage));
  }

  private void take(Volume volume, String name) {
    lineage = LineageRules.begin(lineage, volume, name, now, "", 1);
    lineage = LineageRules.finish(lineage, lineage.beingTaken());
  }

  private static Volume volume() {
    return new Volume(
        VolumeId.random(), VolumeSpec.of(new VolumeName("v"), 1 << 20), Instant.EPOCH, 0);
  }
}
