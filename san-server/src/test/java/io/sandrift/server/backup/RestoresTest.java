package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.LineageException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoresTest {

  private static final VolumeName DB = new VolumeName("db");

  @Test
  void onlyARestoreRefusesSnapshots() {
    Restores.requireRestored(DB, Optional.empty());
    Restores.requireRestored(DB, mark(RestoreTask.STANDBY_MARK));

    assertThatThrownBy(() -> Restores.requireRestored(DB, mark(RestoreTask.RESTORE_MARK + "1")))
        .isInstanceOf(LineageException.class)
        .hasMessageContaining("is being restored");
  }

  @Test
  void aLossPutsAStandbyInDoubtUnlessItsPromotionHasBegun() {
    Standby.Applied applied = new Standby.Applied("1", Instant.EPOCH, null, "backup-1", 7, 1);
    Standby standby = new Standby(VolumeId.random(), "nas", "db", applied, "1", false, null, null);

    assertThat(standby.isInDoubt(LossCount.of(7))).isFalse();
    assertThat(standby.isInDoubt(LossCount.of(8))).isTrue();
    assertThat(standby.beingPromoted().isInDoubt(LossCount.of(8))).isFalse();
  }

  private static Optional<ImportMark> mark(String id) {
    return Optional.of(new ImportMark(id, DB, "a backup", Instant.EPOCH, "", 0));
  }
}
