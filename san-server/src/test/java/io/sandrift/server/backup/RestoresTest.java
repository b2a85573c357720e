package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoresTest {

  @Test
  void aLossPutsAStandbyInDoubtUnlessItsPromotionHasBegun() {
    Standby.Applied applied =
        new Standby.Applied("1", Instant.EPOCH, null, "backup-1", 7, 1, List.of());
    Standby standby = new Standby(VolumeId.random(), "nas", "db", "1").withApplied(applied);

    assertThat(standby.isInDoubt(7)).isFalse();
    assertThat(standby.isInDoubt(8)).isTrue();
    assertThat(standby.beingPromoted().isInDoubt(8)).isFalse();
  }
}
