package io.sandrift.server.replication.reconcile;

import static io.sandrift.server.replication.reconcile.ModelPrimary.id;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A volume's missing copies are begun only if they all fit. */
@Tag("S12")
class RoomForCopiesTest {

  @Test
  void noCopyIsBegunUntilAllFitAndTheServersAreNamed() {
    ModelPrimary primary = new ModelPrimary(2, 5, "a/a", "a/a", "a/a", "a/a");
    primary.roomBytes = 9 << 20;
    assertThat(primary.after(10)).containsOnly("a");
    assertThat(primary.withoutRoom.values()).containsExactly(Set.of(id('b'), id('c')));

    primary.roomBytes = 10 << 20;
    assertThat(primary.after(10)).anyMatch(replicas -> replicas.length() == 2);
  }

  @Test
  void theCopiesOfOtherPrimariesCountIfTheyHaveNowhereElseToGo() {
    ModelPrimary primary = new ModelPrimary(3, 5, "ab/ab", "ba/ba");
    primary.roomBytes = 9 << 20;
    assertThat(primary.after(10)).containsExactly("ab", "ba");
  }

  @ParameterizedTest
  @CsvSource({"false,1", "true,2"})
  void onlyTheLastCopyOnAFailingDiskTakesAServerBeyondNineTenths(boolean isFailing, int copies) {
    ModelPrimary primary = new ModelPrimary(2, 50, "a/a");
    primary.roomBytes = 49 << 20;
    primary.isFailing = isFailing;
    assertThat(primary.after(10).get(0)).hasSize(copies);
  }

  @Test
  void roomIsPromisedToOneVolumeOnly() {
    RebuildSpaceBudget budget = new RebuildSpaceBudget(server -> 10);
    assertThat(budget.reserve(7, List.of(id('b')))).isTrue();
    assertThat(budget.reserve(7, List.of(id('b')))).isFalse();
    assertThat(budget.reserve(13, List.of(id('b'), id('c')))).isTrue();
  }
}
