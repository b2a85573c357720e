package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class ReplicaStatusTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final List<ServerId> BOTH = List.of(A, B);

  @Test
  void aBlankPartitionThatIsStillOpeningHasLostNothing() {
    assertThat(ReplicaStatus.lastInSync(0, new PartitionState(1, BOTH, BOTH, true), B))
        .isEqualTo(1);
  }

  @Test
  void aDiskWithoutARecordIsEmptyOnceThePartitionWasUsed() {
    assertThat(ReplicaStatus.lastInSync(0, new PartitionState(2, BOTH, BOTH, false), B)).isZero();
  }

  @Test
  void aReplicaOutsideTheInSyncSetOfABlankPartitionIsEmpty() {
    assertThat(ReplicaStatus.lastInSync(0, new PartitionState(1, BOTH, List.of(A), true), B))
        .isZero();
  }
}
