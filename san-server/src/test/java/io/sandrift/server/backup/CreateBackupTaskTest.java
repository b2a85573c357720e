package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.access.Attachments;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.transfer.PieceRanges;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class CreateBackupTaskTest {

  @Test
  void aBackupBeginsAgainAfterALoss() {
    BackupJob.Checkpoint halfway =
        new BackupJob.Checkpoint(1, 7, false, null, 50, PieceRanges.NONE);

    assertThat(CreateBackupTask.canContinue(halfway, 7, false)).isTrue();
    assertThat(CreateBackupTask.canContinue(halfway, 8, false)).isFalse();
  }

  @Test
  void anOpenVolumeThatAnAttachmentFencesIsSavedAsClosed() {
    Attachment host =
        new Attachment(
            "web",
            "iqn.2026-11.io.sandrift:attachment.0123456789abcdef.rw.web",
            true,
            null,
            Instant.EPOCH,
            false);
    AccessList fenced = AccessList.OPEN.attached(none -> new Attachments(List.of(host)));

    assertThat(CreateBackupTask.access(AccessList.OPEN).open()).isTrue();
    assertThat(CreateBackupTask.access(fenced).open()).isFalse();
  }

  @Test
  void backupsAreMarkedFromALossUntilItIsAccepted() {
    BackupStatus status = BackupStatus.empty("nas", "v").accepting(7);
    BackupRoot whole = StandbyTest.backup("v", 1, 0, "");
    BackupRoot marked = StandbyTest.backup("v", 2, 0, "1");

    assertThat(CreateBackupTask.beforeLoss(whole, status, 7)).isEmpty();
    assertThat(CreateBackupTask.beforeLoss(whole, status, 8)).isEqualTo("1");
    assertThat(CreateBackupTask.beforeLoss(marked, status, 8)).isEqualTo("1");
    assertThat(CreateBackupTask.beforeLoss(marked, status.accepting(8), 8)).isEmpty();
  }

  @Test
  void aLossOutlivesTheRemovalOfItsTarget() {
    BackupStatus forgotten = BackupStatus.empty("nas", "v");

    assertThat(CreateBackupTask.beforeLoss(StandbyTest.backup("v", 1, 0, ""), forgotten, 8))
        .isEqualTo("1");
    assertThat(CreateBackupTask.beforeLoss(StandbyTest.backup("v", 2, 0, "1"), forgotten, 7))
        .isEqualTo("1");
  }
}
