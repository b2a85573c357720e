package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.reconcile.ResyncAdmission.Need;
import io.sandrift.server.replication.reconcile.ResyncAdmission.Resync;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class ResyncAdmissionTest {
  private static final PartitionId LARGE = new PartitionId(new VolumeId(new UUID(0, 1)), 0);
  private static final PartitionId SMALL = new PartitionId(new VolumeId(new UUID(0, 2)), 0);

  @Test
  void theVolumeThatNeedsLeastGetsTheRoom() {
    List<Need> needs = List.of(new Need(Set.of(LARGE), 70), new Need(Set.of(SMALL), 30));

    assertThat(ResyncAdmission.withoutSpace(needs, 99)).containsExactly(LARGE);
    assertThat(ResyncAdmission.withoutSpace(needs, 100)).isEmpty();
  }

  @Test
  void overwritesNeedNoRoomAndTrimsGiveSome() {
    assertThat(new Resync(0, 100, 80).growth(100, 1)).isZero();
    assertThat(new Resync(0, 40, 80).growth(100, 1)).isEqualTo(-60);
  }

  @Test
  void aReplicaGrowsByNoMoreThanIsCopied() {
    assertThat(new Resync(0, 100, 5).growth(20, 1)).isEqualTo(5);
  }

  @Test
  void aCompressedCopyMayGrowByMoreThanIsCopiedButNotBeyondItsPrimary() {
    assertThat(new Resync(0, 1000, 5).growth(500, 16)).isEqualTo(80);
    assertThat(new Resync(0, 1000, 50).growth(500, 16)).isEqualTo(500);
  }
}
