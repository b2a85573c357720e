package io.sandrift.volume.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D2")
class SlowReplicasTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final PartitionState ENTRY = PartitionState.first(List.of(A, B));

  @Test
  void aSlowPrimaryHandsOver() {
    assertThat(next(ENTRY, Set.of(A))).isEqualTo(new PlacementStep.HandOver(B));
  }

  @Test
  void aSlowPrimaryStaysIfTheOtherCopyIsSlowToo() {
    assertThat(next(ENTRY, Set.of(A, B))).isEqualTo(new PlacementStep.Rest());
  }

  @Test
  void theLeadReturnsOnlyOnceThePreferredCopyIsWell() {
    PartitionState handedOver = ENTRY.next(List.of(B, A));

    assertThat(next(handedOver, Set.of(A))).isEqualTo(new PlacementStep.Rest());
    assertThat(next(handedOver, Set.of())).isEqualTo(new PlacementStep.HandOver(A));
  }

  private static PlacementStep next(PartitionState entry, Set<ServerId> slow) {
    PlacementTopology.Site site = new PlacementTopology.Site("", 1);
    PlacementTopology servers =
        new PlacementTopology(Map.of(A, site, B, site), Set.of(), Set.of(), Set.of());
    return ReplicaPolicy.next(
        new PartitionPlacementState(
            0, entry, 2, Set.of(), true, List.of(), slow, Set.of(), CopySize.EMPTY),
        servers,
        new ReplicaShares(
            new PartitionMap(VolumeId.random(), 0, List.of(entry)),
            2,
            servers,
            ClusterSpace.UNKNOWN),
        servers.ranking(ClusterSpace.UNKNOWN));
  }
}
