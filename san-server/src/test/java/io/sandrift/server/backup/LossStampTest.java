package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LossStampTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final PartitionEntry SINGLE = PartitionEntry.first(List.of(A));
  private static final Standby.Applied APPLIED =
      new Standby.Applied("id", Instant.EPOCH, null, "backup-id", 7);

  private static PartitionMap map(PartitionEntry... entries) {
    return new PartitionMap(VolumeId.random(), 0, List.of(entries));
  }

  @Test
  void theStampChangesWithALossOrADirectoryButNotWithAnEpoch() {
    long before = LossStamp.of(map(SINGLE), List.of("old"));
    assertThat(LossStamp.of(map(SINGLE), List.of("new"))).isNotEqualTo(before);
    assertThat(LossStamp.of(map(SINGLE.afterLoss(List.of(A))), List.of("old")))
        .isNotEqualTo(before);
    assertThat(LossStamp.of(map(SINGLE.next(List.of(A))), List.of("old"))).isEqualTo(before);
  }

  @Test
  void onlyTheDirectoriesOfSingleCopiesCount() {
    assertThat(LossStamp.directoryPaths(map(SINGLE, SINGLE, PartitionEntry.first(List.of(B, A)))))
        .containsExactly("/sandrift/data/a");
  }

  @Test
  void aRestoreComparesAllAgainAfterALoss() {
    var saved = new BackupJob.Checkpoint(0, 7, true, null, 100, PieceRanges.NONE);
    assertThat(RestoreTask.start(saved, null, 7, () -> true)).isEqualTo(saved);
    assertThat(RestoreTask.start(saved, null, 8, () -> true))
        .isEqualTo(new BackupJob.Checkpoint(0, 8, false, null, 0, PieceRanges.NONE));
  }

  @Test
  void aStandbyTakesNoIncrementAfterALoss() {
    assertThat(RestoreTask.start(null, APPLIED, 7, () -> true).incremental()).isTrue();
    assertThat(RestoreTask.start(null, APPLIED, 8, () -> true).incremental()).isFalse();
  }

  @Test
  void aStandbyAppliesItsBackupAgainAfterALoss() {
    Standby standby = new Standby(VolumeId.random(), "nas", "source", APPLIED, "", false, null);
    assertThat(standby.needs(Instant.EPOCH, 7)).isFalse();
    assertThat(standby.needs(Instant.EPOCH, 8)).isTrue();
    assertThat(standby.needs(Instant.EPOCH.minusSeconds(1), 8)).isFalse();
  }
}
