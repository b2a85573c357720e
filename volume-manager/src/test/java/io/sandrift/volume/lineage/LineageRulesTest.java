package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Seeded;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class LineageRulesTest {

  private static final Instant NOW = Instant.parse("2026-12-01T09:30:00Z");

  private final Volume db = volume();
  private Lineage lineage = Lineage.plain(db.id());

  @Test
  void aLineageThatIsRestoredFromAnOlderCopyGivesNoNumberAgain() {
    Lineage copy = lineage;
    take(db, "a");
    take(db, "b");
    Lineage restored = LineageRules.begin(copy, db, "c", NOW.plusSeconds(60), "", 1);
    assertThat(restored.number()).isGreaterThan(lineage.number());
  }

  @Test
  @AtLimit("snapshots, clones and rollbacks of related volumes")
  void aViewIsAtMost64Deep() {
    for (int i = 1; i < 64; i++) {
      take(db, "s" + i);
      lineage = LineageRules.rollBack(lineage, db, "s" + i, NOW);
    }
    take(db, "deep");
    assertThatThrownBy(() -> LineageRules.rollBack(lineage, db, "deep", NOW))
        .hasMessageContaining("63 clones and rollbacks");
  }

  @Test
  void rollbacksToOneSnapshotDoNotAddUp() {
    take(db, "clean");
    for (int i = 0; i < 100; i++) {
      lineage = LineageRules.rollBack(lineage, db, "clean", NOW);
    }
    assertThat(lineage.branches()).extracting(Branch::number).containsExactly(0L, lineage.number());
  }

  @Test
  void aFullLineageFitsIntoAZnode() {
    take(db, "image");
    List<Volume> clones =
        Stream.generate(LineageRulesTest::volume).limit(LineageLimits.MAX_ENTRIES - 3).toList();
    List<Branch> branches = new ArrayList<>(lineage.branches());
    clones.forEach(
        clone ->
            branches.add(
                new Branch(lineage.number() + branches.size(), lineage.number(), clone.id())));
    lineage =
        new Lineage(db.id(), 0, lineage.number() + branches.size(), branches, lineage.points());
    take(db, "last");
    assertThat(StoredLineage.plain(db.id()).next(lineage, clones, 1).encode().length)
        .isLessThan(700_000);
    assertThat(LineageLimits.usersEntries(lineage)).isEqualTo(LineageLimits.MAX_ENTRIES);
  }

  @Seeded(5)
  void deletionsInAnyOrderChangeNoOtherSnapshotAndLeaveNothing(long seed) {
    Random random = new Random(seed);
    List<Volume> volumes = new ArrayList<>(List.of(db));
    List<UnaryOperator<Lineage>> deletions = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Volume volume = volumes.get(random.nextInt(volumes.size()));
      String name = "s" + i;
      take(volume, name);
      deletions.add(
          now ->
              now.branchOf(volume.id()).isEmpty() ? now : LineageRules.delete(now, volume, name));
      if (i % 10 == 0) {
        Volume clone = volume();
        volumes.add(clone);
        lineage = LineageRules.branch(lineage, volume, name, clone.id(), NOW);
        deletions.add(now -> LineageRules.without(now, Set.of(clone.id())));
      }
    }
    Map<Long, View> first = lineage.views();
    Collections.shuffle(deletions, random);
    for (UnaryOperator<Lineage> deletion : deletions) {
      lineage = deletion.apply(lineage);
      lineage
          .views()
          .forEach(
              (number, view) -> assertThat(view.parent()).isEqualTo(first.get(number).parent()));
    }
    assertThat(lineage.points()).isEmpty();
    assertThat(lineage.branches()).containsExactly(new Branch(0, 0, db.id()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"db", "db:", ":monday", "db:Monday", "db:a:b", "db:a/b"})
  void malformedSnapshotNamesAreRefused(String text) {
    assertThatThrownBy(() -> SnapshotName.parse(text)).hasMessageContaining("such as");
  }

  private void take(Volume volume, String name) {
    lineage = LineageRules.begin(lineage, volume, name, NOW, "", 1);
    lineage = LineageRules.finish(lineage, lineage.beingTaken());
  }

  private static Volume volume() {
    return new Volume(
        VolumeId.random(), VolumeSpec.of(new VolumeName("v".repeat(63)), 1 << 20), NOW, 0);
  }
}
