package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IncompleteVolumeGuardTest {
  private static final VolumeName DB = new VolumeName("db");
  private static final SnapshotName PLAIN = new SnapshotName(DB, "monday");
  private static final SnapshotName OF_IMPORT = new SnapshotName(DB, "a.backup-0123456789abcdef");

  @Test
  void noSnapshotIsTakenOnceARestoreHasClosedTheVolume() {
    for (String id : List.of("closing-1", "restore-1")) {
      assertThatThrownBy(() -> IncompleteVolumeGuard.requireSnapshotAllowed(OF_IMPORT, mark(id)))
          .hasMessageContaining("restored");
    }
  }

  @Test
  void anImportAllowsOnlyItsOwnSnapshot() {
    IncompleteVolumeGuard.requireSnapshotAllowed(OF_IMPORT, mark("1"));

    assertThatThrownBy(() -> IncompleteVolumeGuard.requireSnapshotAllowed(PLAIN, mark("1")))
        .hasMessageContaining("--give-up");
  }

  @Test
  void aStandbyAllowsSnapshotsButNoClones() {
    IncompleteVolumeGuard.requireSnapshotAllowed(PLAIN, mark("standby"));

    assertThatThrownBy(() -> IncompleteVolumeGuard.requireComplete(DB, mark("standby")))
        .hasMessageContaining("is a standby");
  }

  private static Optional<ImportMark> mark(String id) {
    return Optional.of(new ImportMark(id, DB, "a backup", Instant.EPOCH, "", 0));
  }
}
