package io.sandrift.volume.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartitionHealthTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final VolumeReplicaReport DISK_LOST =
      VolumeReplicaReport.NOTHING.withLost(Set.of(0));

  @Test
  void aStaleCopyIsGivenUpWhileThePrimaryServes() {
    assertThat(survivesLossOfA(Map.of(A, DISK_LOST, B, VolumeReplicaReport.NOTHING))).isTrue();
  }

  @Test
  void aRebuildNeedsTheSpaceOfTheLargestCopyAsItIsStored() {
    VolumeReplicaReport plain = new VolumeReplicaReport(Map.of(), 100, 0);
    Map<ServerId, VolumeReplicaReport> reports =
        Map.of(A, plain.withSaved(60), B, plain.withSaved(50));

    assertThat(new PartitionHealth(0, PartitionState.first(List.of(A, B)), reports).meanBytes())
        .isEqualTo(50);
  }

  @Test
  void aStaleCopyIsKeptWhileThePrimaryRunsWithoutItsDisk() {
    assertThat(survivesLossOfA(Map.of(A, DISK_LOST, B, DISK_LOST))).isFalse();
    assertThat(
            survivesLossOfA(
                Map.of(
                    A,
                    DISK_LOST,
                    B,
                    VolumeReplicaReport.NOTHING.with(VolumeReplicaReport.Fault.DISK_FAILED))))
        .isFalse();
  }

  @Test
  void aStaleCopyIsKeptWhileThePrimaryIsEmptyOrSilent() {
    VolumeReplicaReport empty =
        new VolumeReplicaReport(
            Map.of(0, new VolumeReplicaReport.Replica(false, 0, false, 0, Set.of())), 0, 0);

    assertThat(survivesLossOfA(Map.of(A, DISK_LOST, B, empty))).isFalse();
    assertThat(survivesLossOfA(Map.of(A, DISK_LOST))).isFalse();
  }

  @Test
  void aCopyThatIsStillInItsSetMayBeTheLastAlthoughAnotherMemberRuns() {
    PartitionState entry = new PartitionState(2, List.of(A, B), List.of(B, A));

    assertThat(
            new PartitionHealth(0, entry, Map.of(A, DISK_LOST, B, VolumeReplicaReport.NOTHING))
                .survivesLossOf(A))
        .isFalse();
  }

  private static boolean survivesLossOfA(Map<ServerId, VolumeReplicaReport> reports) {
    return new PartitionHealth(0, new PartitionState(2, List.of(A, B), List.of(B)), reports)
        .survivesLossOf(A);
  }
}
