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
    gate.openAsSoleOwner(3);
    assertThat(gate.enter(3)).isTrue();
    assertThat(gate.inFlight()).isOne();
  }

  @Test
  void ownedPartitionRefusesOtherEpochs() {
    gate.openAsSoleOwner(3);
    assertThat(gate.enter(2)).isFalse();
    assertThat(gate.enter(4)).isFalse();
    assertThat(gate.inFlight()).isZero();
  }

  @Test
  void partitionIsLentOnceItsRequestsHaveEnded() {
    gate.openAsSoleOwner(1);
    gate.enter(1);
    gate.shut(2, 5);
    assertThat(gate.tryAcquire()).isFalse();
    gate.leave();
    assertThat(gate.tryAcquire()).isTrue();
  }

  @Test
  void aPartitionIsLentToOneAtATime() {
    gate.tryAcquire();
    assertThat(gate.tryAcquire()).isFalse();
    gate.release();
    assertThat(gate.tryAcquire()).isTrue();
  }

  @Test
  void rangeRequestPassesAPartitionThatIsHereOrWasNeverHere() {
    assertThat(gate.passes(4)).isTrue();
    gate.openAsSoleOwner(1);
    assertThat(gate.passes(0)).isTrue();
    assertThat(gate.inFlight()).isZero();
  }

  @Test
  void rangeRequestByAnOlderMapIsRefusedByAMovedPartition() {
    gate.openAsSoleOwner(1);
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
