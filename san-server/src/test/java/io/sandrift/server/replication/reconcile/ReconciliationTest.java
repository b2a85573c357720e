package io.sandrift.server.replication.reconcile;

import static io.sandrift.server.replication.reconcile.ModelPrimary.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.repartition.Move;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class ReconciliationTest {

  private static final long TIMEOUT = ModelPrimary.REBUILD_AFTER.toSeconds();

  @Test
  void anEmptyVolumeGetsAllItsCopiesAtOnce() {
    ModelPrimary primary =
        new ModelPrimary(2, 0, Collections.nCopies(64, "a/a").toArray(String[]::new));
    assertThat(primary.after(1)).containsOnly("ab", "ac");
  }

  @Test
  void noReplicaIsDroppedWhileDamageIsBeingRepaired() {
    ModelPrimary primary = new ModelPrimary(2, 0, "acb/abc");
    primary.isRepairing = true;
    assertThat(primary.after(3)).extracting(String::length).containsExactly(3);
    primary.isRepairing = false;
    assertThat(primary.after(3)).extracting(String::length).containsExactly(2);
  }

  @Test
  @Tag("D7")
  void underLagPrimaryRolesReturnOnlyAfterTheResyncs() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ba/ab", "ab/a");
    primary.stretch = 5;

    primary.after(10);
    assertThat(primary.handedOver).isEmpty();

    primary.change(1, "ab/ab");
    primary.after(2);
    assertThat(primary.handedOver).containsExactly(0);
  }

  @Test
  @Tag("D7")
  void aStuckResyncKeepsNoPrimaryRoleFromReturning() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ba/ab", "ab/a");
    primary.stretch = 5;

    primary.after(20);

    assertThat(primary.handedOver).containsExactly(0);
  }

  @Test
  void withoutLagPrimaryRolesReturnBesideResyncs() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ba/ab", "ab/a");

    primary.after(10);

    assertThat(primary.handedOver).containsExactly(0);
  }

  @Test
  void aVolumeAtRestCostsNoQuestions() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/ab");
    primary.after(10);
    assertThat(primary.questions).isOne();
  }

  @Test
  void aVolumeWithAllItsCopiesIsSettled() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/ab");
    primary.after(2);
    assertThat(primary.isSettled()).isTrue();
  }

  @Test
  void aVolumeThatLacksACopyIsNotSettled() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/a");
    primary.after(2);
    assertThat(primary.isSettled()).isFalse();
  }

  @Test
  void twoCopiesAreMadeAtATimeForThePartitionsWithTheFewest() {
    ModelPrimary primary = new ModelPrimary(3, 5, "ab/ab", "a/a", "a/a", "a/a");
    assertThat(primary.after(3)).extracting(String::length).containsExactly(2, 2, 2, 1);
    primary.change(1, "abc/abc");
    assertThat(primary.after(3)).extracting(String::length).containsExactly(2, 3, 2, 2);
  }

  @Test
  void theTrashGivesWayIfACopyFitsNowhere() {
    ModelPrimary primary = new ModelPrimary(2, 5, "a/a");
    primary.full.addAll(List.of(id('b'), id('c')));
    primary.after(3);
    assertThat(primary.askedForSpace()).containsExactlyInAnyOrder(id('b'), id('c'));
  }

  @Test
  void aServerWithoutRoomIsPassedOver() {
    ModelPrimary primary =
        new ModelPrimary(2, 0, Collections.nCopies(16, "a/a").toArray(String[]::new));
    primary.full.add(id('b'));
    assertThat(primary.after(2)).containsOnly("ac");
  }

  @Test
  @Tag("D3")
  void aServerWithoutTheVolumesClassOfDiskIsPassedOver() {
    ModelPrimary primary =
        new ModelPrimary(2, 0, Collections.nCopies(16, "a/a").toArray(String[]::new));
    primary.withoutClass = Set.of(id('b'));
    assertThat(primary.after(2)).containsOnly("ac");
  }

  @Test
  @Tag("D3")
  void aCopyMattersMoreThanItsClassOfDisk() {
    ModelPrimary primary = new ModelPrimary(2, 0, "a/a");
    primary.withoutClass = Set.of(id('b'));
    primary.full.add(id('c'));
    assertThat(primary.after(2)).containsOnly("ab");
  }

  @Test
  @Tag("D2")
  void copiesFromASlowDiskLeaveATurnToTheOtherDisks() {
    ModelPrimary primary = new ModelPrimary(2, 5, "a/a", "a/a", "a/a");
    primary.standings =
        (volume, partition, server) -> partition < 2 ? Standing.AVOIDED : Standing.NORMAL;
    assertThat(primary.after(3)).extracting(String::length).containsExactly(2, 1, 2);
  }

  @Test
  void absentReplicaIsReplacedAfterTheSetTime() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/a");
    primary.present.remove(id('b'));
    assertThat(primary.after(TIMEOUT)).containsExactly("ab");
    assertThat(primary.after(1)).containsExactly("acb");
  }

  @Test
  void aReplicaInMaintenanceIsReplacedOnlyWhenThatEnds() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/a");
    primary.present.remove(id('b'));
    primary.inMaintenance = Set.of(id('b'));
    assertThat(primary.after(3 * TIMEOUT)).containsExactly("ab");
    primary.inMaintenance = Set.of();
    assertThat(primary.after(1)).containsExactly("acb");
  }

  @Test
  void aServerThatFailsDuringAnothersMaintenanceIsReplacedAsUsual() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/a", "ad/a");
    primary.present.removeAll(Set.of(id('b'), id('d')));
    primary.inMaintenance = Set.of(id('b'));
    assertThat(primary.after(TIMEOUT + 1)).containsExactly("ab", "acd");
  }

  @Test
  void aReplicaThatTakesTheSameBytesAgainAndAgainIsReplaced() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/a");
    for (long second = 0; second < 2 * TIMEOUT; second++) {
      primary.toCopy.put(0, Map.of(id('b'), 1000 - second % 3));
      primary.after(1);
    }
    assertThat(primary.after(1)).containsExactly("acb");
  }

  @Test
  void replicasThatCatchUpSlowlyOrAwaitTheirTurnStay() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/a", "ab/a");
    primary.toCopy.put(1, Map.of(id('b'), 1000L));
    for (long second = 0; second < 3 * TIMEOUT; second++) {
      primary.toCopy.put(0, Map.of(id('b'), 1000 - second));
      assertThat(primary.after(1)).containsOnly("ab");
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 16", "100e6, 16", "1e6, 1"})
  void smallPartitionsMoveTogetherUnlessTheRateMakesThemSlow(double rate, int atOnce) {
    ModelPrimary primary =
        new ModelPrimary(1, 1, Collections.nCopies(20, "a/a").toArray(String[]::new));
    primary.plan('a', 'b', rate);

    assertThat(primary.after(2)).filteredOn("ba"::equals).hasSize(atOnce);
  }

  @Test
  void moveIsAbortedWhileItsDestinationIsAbsent() {
    ModelPrimary primary = new ModelPrimary(1, 5, "ba/a");
    primary.plan('a', 'b', 0);
    primary.present.remove(id('b'));
    assertThat(primary.after(3)).containsExactly("a");

    primary.present.add(id('b'));
    assertThat(primary.after(1)).containsExactly("ba");
  }

  @Test
  void aMoveWhoseDestinationTakesNothingIsBrokenOffAndBegunAgain() {
    ModelPrimary primary = new ModelPrimary(1, 5, "ba/a");
    Move move = primary.plan('a', 'b', 0);

    assertThat(primary.after(17)).containsExactly("a");
    assertThat(primary.orders.status(move).orElseThrow().obstacle()).contains("get in sync");
    assertThat(primary.after(3)).containsExactly("ba");
  }

  @ParameterizedTest
  @CsvSource({"true, 1000", "false, 0"})
  void aMoveThatWaitsForItsPaceOrItsFlushIsNotStuck(boolean isHeldBack, long left) {
    ModelPrimary primary = new ModelPrimary(1, 5, "ba/a");
    Move move = primary.plan('a', 'b', 1);
    primary.isHeldBack = isHeldBack;
    primary.toCopy.put(0, Map.of(id('b'), left));

    assertThat(primary.after(2 * TIMEOUT)).containsExactly("ba");
    assertThat(primary.orders.status(move).orElseThrow().obstacle()).isEmpty();
  }

  @Test
  void planMovesOneReplicaAtATimeAndGetsItsProgress() {
    ModelPrimary primary = new ModelPrimary(2, 5, "ab/ab", "ab/ab");
    Move first = primary.plan('b', 'c', 1e6);
    primary.toCopy.put(0, Map.of(id('c'), first.bytes() - 7));
    assertThat(primary.after(3)).containsExactly("acb", "ab");
    assertThat(primary.orders.status(first)).contains(new MoveStatus(true, 7, ""));
  }

  @Test
  @Tag("D2")
  void movesBeginInTheOrderOfTheirPlan() {
    ModelPrimary primary = new ModelPrimary(2, 5, "ab/ab", "ab/ab", "ab/ab");
    Map<Move, Double> plan = new LinkedHashMap<>();
    List.of(2, 0, 1).forEach(partition -> plan.put(primary.move(partition, 'b', 'c'), 1e6));
    primary.orders.post(plan);
    assertThat(primary.after(3)).containsExactly("ab", "ab", "acb");
  }

  @Test
  void planLearnsThatItsDestinationHasNoRoom() {
    ModelPrimary primary = new ModelPrimary(2, 0, "ab/ab");
    Move move = primary.plan('b', 'c', 0);
    primary.full.add(id('c'));

    primary.after(2);
    assertThat(primary.orders.status(move).orElseThrow().obstacle())
        .contains("c has no free space");
    assertThat(primary.orders.status(move).orElseThrow().isSuperseded()).isFalse();
  }

  @Test
  void aMoveIsSupersededOnceEveryServerHasAReplica() {
    ModelPrimary primary = new ModelPrimary(3, 0, "abc/abc");
    primary.present.retainAll(List.of(id('a'), id('b'), id('c')));
    Move move = primary.plan('b', 'c', 0);

    primary.after(2);
    assertThat(primary.orders.status(move).orElseThrow().isSuperseded()).isTrue();
  }
}
