package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class FoldRulesTest {

  private static final Instant NOW = Instant.parse("2026-12-01T09:30:00Z");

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
    lineage = LineageRules.rollBack(lineage, db, "kept", NOW);
    rollBackAndDelete(db);
    assertThat(FoldRules.foldable(lineage)).isEmpty();
    lineage = LineageRules.delete(lineage, db, "kept");
    assertThat(FoldRules.foldable(lineage)).hasSize(1);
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
    lineage = LineageRules.rollBack(lineage, volume, "safe", NOW);
    lineage = LineageRules.delete(lineage, volume, "safe");
  }

  private Volume cloneOf(Volume parent, String snapshot) {
    Volume clone = volume();
    take(parent, snapshot);
    lineage = LineageRules.branch(lineage, parent, snapshot, clone.id(), NOW);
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
    lineage = LineageRules.begin(lineage, volume, name, NOW, "", 1);
    lineage = LineageRules.finish(lineage, lineage.beingTaken());
  }

  private static Volume volume() {
    return new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("v"), 1 << 20), NOW, 0);
  }
}
