package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LineageDamageTest extends WithLineages {

  @Test
  void aLossMarksSnapshotsClonesAndAllThatIsMadeOfThem() {
    take("db:monday");
    Volume earlier = cloned("earlier");
    assertThat(isDamaged("monday")).isFalse();

    lineages.damage().markAll(db.lineage());
    take("db:tuesday");

    assertThat(isDamaged("monday")).isTrue();
    assertThat(isDamaged("tuesday")).isTrue();
    assertThat(List.of(db, earlier, cloned("later"), copied())).allMatch(lineages::isDamaged);
  }

  @Test
  void aVolumeThatIsWholeAgainTakesTheStateOfTheSnapshotThatItIsRolledBackTo() {
    take("db:monday");
    lineages.damage().markAll(db.lineage());
    lineages.setDamaged(db, false);
    take("db:tuesday");
    assertThat(isDamaged("monday")).isTrue();
    assertThat(isDamaged("tuesday")).isFalse();

    lineages.rollback(MONDAY, any -> {});
    assertThat(lineages.isDamaged(db)).isTrue();

    lineages.rollback(SnapshotName.parse("db:tuesday"), any -> {});
    assertThat(lineages.isDamaged(db)).isFalse();
  }

  @Test
  void aMarkOutlivesTheBranchThatWasFoldedAway() {
    for (int round = 0; round < 3; round++) {
      take("db:monday");
      lineages.rollback(MONDAY, any -> {});
      lineages.delete(MONDAY, (any, point) -> {});
      if (round == 0) {
        lineages.setDamaged(db, true);
      }
    }

    Lineage folded = lineages.fold(db.id(), FoldRules.foldable(lineage()));

    assertThat(folded.branches()).hasSize(2);
    assertThat(lineages.isDamaged(db)).isTrue();
  }

  @Test
  void aMarkStaysIfThePreconditionOfClearingItChangesBeforeTheTransaction() throws Exception {
    lineages.setDamaged(db, true);
    Precondition condition = outdatedAtOnce();

    assertThatThrownBy(() -> lineages.clearDamageIf(condition, db))
        .hasMessage("the condition has ended");

    assertThat(lineages.isDamaged(db)).isTrue();
  }

  @Test
  void repeatedRestoresLeaveNoRecord() {
    for (int round = 0; round < 3; round++) {
      lineages.setDamaged(db, true);
      lineages.setDamaged(db, false);
      take("db:s" + round);
    }

    assertThat(lineages.damage().read(db.id())).isEqualTo(LineageDamage.NONE);
  }

  @Test
  void aCutAsksItsGuardAgainIfTheLineageChangesAfterTheCheck() {
    take("db:monday");
    AtomicBoolean isRestoring = new AtomicBoolean();

    assertRefused(
        LineageException.Reason.REFUSED,
        "restoring",
        () ->
            lineages.begin(
                List.of(SnapshotName.parse("db:half")),
                "",
                volume -> {
                  if (isRestoring.getAndSet(true)) {
                    throw new LineageException(LineageException.Reason.REFUSED, "restoring");
                  }
                  take("db:before-restore-1");
                }));
  }

  private Volume copied() {
    return lineages
        .copy(
            null,
            MONDAY,
            new NewClone(spec("copy"), VolumeId.randomOfSecondKind(), CompanionZnodes.NONE))
        .volume();
  }

  private boolean isDamaged(String snapshot) {
    return lineages.isDamaged(db.lineage(), lineage().snapshot(db.id(), snapshot).orElseThrow());
  }
}
