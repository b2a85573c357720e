package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeStatus;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Point;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JobSnapshotsTest {
  private static final VolumeId ID = VolumeId.random();
  private static final VolumeName DB = new VolumeName("db");
  private static final Lineage LINEAGE =
      new Lineage(
          ID,
          0,
          2,
          List.of(new Branch(0, 0, ID)),
          List.of(snapshot(1, "monday", ""), snapshot(2, "backup-1", JobSnapshots.OWNER)));

  @Test
  void aVolumeThatHasLeftTheTrashKeepsOnlyItsUsersSnapshots() {
    assertThat(JobSnapshots.orphans(deleted(null), LINEAGE))
        .containsExactly(new SnapshotName(DB, "backup-1"));
  }

  @Test
  void aVolumeThatIsLiveOrCanBeRestoredKeepsItsBase() {
    assertThat(JobSnapshots.orphans(deleted(Instant.MAX), LINEAGE)).isEmpty();
    assertThat(JobSnapshots.orphans(volume(null), LINEAGE)).isEmpty();
  }

  private static Point snapshot(long number, String name, String schedule) {
    return new Point(
        number, 0, ID, name, Instant.EPOCH, 1 << 20, Point.State.READY, false, schedule, 0);
  }

  private static Volume deleted(@Nullable Instant trashedUntil) {
    return volume(new VolumeStatus.Deletion(Instant.EPOCH, DB, DB, trashedUntil, true));
  }

  private static Volume volume(VolumeStatus.@Nullable Deletion deletion) {
    VolumeStatus status = new VolumeStatus(DB, DB, "", false, 0, deletion, null);
    return new Volume(ID, VolumeSpec.of(DB, 1 << 20), Instant.EPOCH, 0, ID, status);
  }
}
