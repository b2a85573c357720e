package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.id;
import static io.sandrift.volume.redundancy.RedundancyFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ForcedRecoveryTest {

  private static final Set<ServerId> A = Set.of(id("a"));

  /** The only copy in sync is away, and b has a stale one. */
  private final RedundancyFixture scene =
      new RedundancyFixture(2, 1).partition("ab", "a").waiting("b", 4, false).away("a");

  @Test
  void onlyPartitionsThatNobodyCanLeadChange() {
    scene.partition("ac", "ac");
    assertThat(from("b").appliedTo(scene.map()).orElseThrow().entries())
        .containsExactly(
            new PartitionState(1_000_000_010, ids("b"), ids("b")), scene.map().entry(1));
  }

  @Test
  void theAdviceSaysThatAnUnsureCopyContinuesByItself() {
    RedundancyFixture cut =
        new RedundancyFixture(2, 1).partition("ab", "ab").waiting("b", 9, true).away("a");

    assertThat(
            RedundancyMessages.advice(cut.judged(), RedundancyFixture.NO_OTHER_TROUBLE)
                .orElseThrow())
        .startsWith("start a;")
        .contains("replication.unsure-wait");
    assertThat(
            RedundancyMessages.advice(scene.judged(), RedundancyFixture.NO_OTHER_TROUBLE)
                .orElseThrow())
        .doesNotContain("replication.unsure-wait");
  }

  @Test
  void zerosAreNotPreferredToAStaleCopy() {
    assertThat(from("c").obstacle(A, Set.of()).orElseThrow()).endsWith("--from b");
  }

  @Test
  void eachPartitionIsLeftForTheBestCopy() {
    scene.partition("abc", "a").waiting("b", 4, false).waiting("c", 6, false);
    scene.partition("abc", "ac").waiting("b", 8, false).waiting("c", 7, true);
    assertThat(from("b").recoveredPartitions()).map(PartitionHealth::number).containsExactly(0);
    assertThat(from("c").recoveredPartitions()).map(PartitionHealth::number).containsExactly(1, 2);
  }

  @Test
  void aLostSingleCopyIsSaidToBecomeZeros() {
    scene.partition("a", "a");
    assertThat(from("b").steps().get(1).outcome()).contains("reads as zeros");
  }

  @Test
  void recoveryNeedsConfirmationThatAbsentMembersAreOff() {
    assertThat(from("b").obstacle(Set.of(), Set.of()).orElseThrow()).endsWith("--is-off a");
    assertThat(from("b").obstacle(A, Set.of())).isEmpty();
  }

  @Test
  void aSilentServerThatIsRegisteredIsNotOff() {
    assertThat(from("b").obstacle(A, A).orElseThrow()).contains("still registered");
  }

  @Test
  void recoveryIsRefusedWhileAPossiblePrimaryAnswers() {
    scene.says("a", VolumeReplicaReport.NOTHING);
    assertThat(from("b").obstacle(A, Set.of()).orElseThrow()).contains("nothing to recover");
  }

  @Test
  void recoveryWaitsForADiskThatMayHaveTheBestCopy() {
    scene.says("b", VolumeReplicaReport.NOTHING.withLost(Set.of(0)));
    assertThat(from("b").obstacle(A, Set.of()).orElseThrow()).startsWith("a disk of b ");
    assertThat(from("c").obstacle(A, Set.of()).orElseThrow()).startsWith("a disk of b ");
  }

  @Test
  void recoveryNamesAnAbsentDiskToWhichACopyMayHaveMoved() {
    scene.says(
        "b",
        VolumeReplicaReport.NOTHING.with(
            new VolumeReplicaReport.AbsentDisks(List.of("b:d2"), Set.of(0))));

    assertThat(from("b").obstacle(A, Set.of()).orElseThrow()).contains("(b:d2)");
  }

  @Test
  void aMemberThatHasComeBackMeanwhileKeepsItsPartition() {
    assertThat(from("b").appliedTo(scene.map().moved(0, ids("ab"), ids("a")))).isEmpty();
  }

  @Test
  void aGreaterLossHasAnotherFingerprint() {
    String shown = from("b").fingerprint();
    scene.waiting("b", 0, false);
    assertThat(from("b").fingerprint()).isNotEqualTo(shown);
  }

  private ForcedRecovery from(String server) {
    return ForcedRecovery.of(scene.judged(), id(server));
  }
}
