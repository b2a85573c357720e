package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PartitionGateTest {

  private final PartitionGate gate = new PartitionGate(4);

  @Test
  void absentPartitionRefusesRequests() {
    assertThat(gate.enter(1)).isFalse();
  }

  @Test
  void ownedPartitionAdmitsRequestsWithItsEpoch() {
    gate.own(3);
    assertThat(gate.enter(3)).isTrue();
    assertThat(gate.underWay()).isOne();
  }

  @Test
  void ownedPartitionRefusesOtherEpochs() {
    gate.own(3);
    assertThat(gate.enter(2)).isFalse();
    assertThat(gate.enter(4)).isFalse();
    assertThat(gate.underWay()).isZero();
  }

  @Test
  void partitionIsLentOnceItsRequestsHaveEnded() {
    gate.own(1);
    gate.enter(1);
    gate.shut(2, 5);
    assertThat(gate.lend()).isFalse();
    gate.leave();
    assertThat(gate.lend()).isTrue();
  }

  @Test
  void aPartitionIsLentToOneAtATime() {
    gate.lend();
    assertThat(gate.lend()).isFalse();
    gate.takeBack();
    assertThat(gate.lend()).isTrue();
  }

  @Test
  void rangeRequestPassesAPartitionThatIsHereOrWasNeverHere() {
    assertThat(gate.passes(4)).isTrue();
    gate.own(1);
    assertThat(gate.passes(0)).isTrue();
    assertThat(gate.underWay()).isZero();
  }

  @Test
  void rangeRequestByAnOlderMapIsRefusedByAMovedPartition() {
    gate.own(1);
    gate.shut(2, 5);
    assertThat(gate.passes(4)).isFalse();
    assertThat(gate.passes(5)).isTrue();
  }

  @Test
  void partitionGivenUpByAnEarlierProcessCountsAsMovedByTheFirstMap() {
    assertThat(gate.passes(3)).isFalse();
  }

  @Test
  void aPartitionThatMovesBetweenOthersHasNotLeft() {
    gate.shut(2, 6);
    assertThat(gate.passes(4)).isTrue();
  }
}
