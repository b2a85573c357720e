package io.sandrift.volume.placement;

import static io.sandrift.volume.placement.ModelPartition.id;
import static io.sandrift.volume.placement.ModelPartition.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.repartition.Move;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class ReplicaPolicyTest {

  @Test
  void aNewReplicaGoesToAnotherZone() {
    assertThat(new ModelPartition("xxxyx", 2, "a", "a").settle()).containsExactly("ad/a", "ad/ad");
  }

  @Test
  void withTooFewServersEachGetsOneReplica() {
    assertThat(new ModelPartition("xx", 3, "a", "a").settle()).containsExactly("ab/a", "ab/ab");
  }

  @Test
  void aReplicaThatSharesAZoneMovesWhenAnotherAppears() {
    assertThat(new ModelPartition("xxy", 2, "ab", "ab").settle())
        .containsExactly("acb/ab", "acb/abc", "ac/ac");
  }

  @Test
  void shrinkingDropsTheStaleCopy() {
    assertThat(new ModelPartition("xyz", 2, "abc", "ac").settle()).containsExactly("ac/ac");
  }

  @Test
  void shrinkingKeepsBothZones() {
    assertThat(new ModelPartition("xxy", 2, "abc", "abc").settle()).containsExactly("ac/ac");
  }

  @Test
  void aServerThatIsDownIsWaitedFor() {
    assertThat(without("b", "xyz").settle()).isEmpty();
  }

  @Test
  void aSingleLostServerOfThreeIsReplaced() {
    ModelPartition partition = without("b", "xyz");
    partition.overdue.add(id('b'));
    assertThat(partition.settle()).containsExactly("acb/a", "acb/ac", "ac/ac");
  }

  @ParameterizedTest
  @CsvSource({"xxxxxxxx, false", "xxxxxxxxx, true"})
  void nothingIsRebuiltWhileAQuarterOfTheServersIsDown(String zones, boolean isRebuilt) {
    ModelPartition partition = without("bc", zones);
    partition.overdue.add(id('b'));
    assertThat(partition.step()).isEqualTo(isRebuilt);
  }

  @Test
  void aRemovedServerIsReplacedAtOnceEvenIfOthersAreDown() {
    ModelPartition partition = without("bcd", "xxxxx");
    partition.draining.add(id('b'));
    partition.removed.add(id('b'));
    assertThat(partition.settle()).endsWith("ae/ae");
  }

  @Test
  void aDrainedServerThatHasStoppedIsWaitedForLikeAnyOther() {
    ModelPartition partition = without("b", "xyz");
    partition.draining.add(id('b'));
    assertThat(partition.settle()).isEmpty();
    partition.overdue.add(id('b'));
    assertThat(partition.settle()).endsWith("ac/ac");
  }

  @Test
  void thePrimaryRoleReturnsOnlyOnceTheSetIsSteady() {
    ModelPartition partition = new ModelPartition("xy", 2, "ab", "ba");
    partition.isSteady = false;
    assertThat(partition.settle()).isEmpty();
    partition.isSteady = true;
    assertThat(partition.settle()).containsExactly("ab/ab");
  }

  @Test
  void aDrainingServerHandsOverThePrimaryRoleAndKeepsItsCopy() {
    ModelPartition partition = new ModelPartition("xyz", 2, "ab", "ab");
    partition.draining.add(id('a'));
    assertThat(partition.settle()).containsExactly("ab/ba");
  }

  @Test
  void aPrimaryThatMovesHandsOverBeforeItIsDropped() {
    ModelPartition partition = new ModelPartition("xxxx", 2, "ab", "ab");
    partition.plan(id('a'), id('d'));
    assertThat(partition.settle()).containsExactly("dba/ab", "dba/abd", "dba/dab", "db/db");
  }

  @Test
  void aSingleCopyMovesByWayOfASecondOne() {
    ModelPartition partition = new ModelPartition("xx", 1, "a", "a");
    partition.plan(id('a'), id('b'));

    assertThat(partition.settle()).containsExactly("ba/a", "ba/ab", "ba/ba", "b/b");
  }

  @Test
  void aMoveContinuesAfterATakeover() {
    ModelPartition partition = new ModelPartition("xxxx", 2, "dba", "b");
    partition.away.add(id('a'));
    partition.plan(id('a'), id('d'));
    assertThat(partition.settle()).containsExactly("dba/bd", "db/bd", "db/db");
  }

  @Test
  void aMoveThatNoPlanWantsAnyMoreIsBrokenOff() {
    assertThat(new ModelPartition("xxxx", 2, "dba", "ab").settle()).containsExactly("ab/ab");
  }

  @Test
  void aMoveThatIsCancelledJustBeforeItsEndGoesBackWithoutCopying() {
    ModelPartition partition = new ModelPartition("xxxx", 2, "dba", "abd");
    partition.plan(id('a'), id('d'));
    partition.moves =
        partition.moves.stream()
            .filter(move -> move.isReversible(partition.entry))
            .map(Move::reversed)
            .toList();
    assertThat(partition.settle()).containsExactly("ab/ab");
  }

  @Test
  void aRemovalThatIsCancelledGoesBackToTheDrainedServer() {
    ModelPartition partition = new ModelPartition("xxx", 2, "ac", "ac");
    partition.draining.add(id('b'));
    partition.plan(id('c'), id('b'));
    assertThat(partition.settle()).endsWith("ab/ab");
  }

  @Test
  void growthLeavesTheDestinationOfAPlanFree() {
    ModelPartition partition = new ModelPartition("xxx", 2, "a", "a");
    partition.plan(id('a'), id('b'));
    assertThat(partition.settle()).startsWith("ac/a").endsWith("bc/bc");
  }

  /** A partition at a and b, while these servers are down. */
  private static ModelPartition without(String away, String zones) {
    ModelPartition partition = new ModelPartition(zones, 2, "ab", "a");
    partition.away.addAll(ids(away));
    return partition;
  }
}
