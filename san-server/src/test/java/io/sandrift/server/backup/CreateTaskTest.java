package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.access.Attachments;
import io.sandrift.volume.backup.transfer.PieceRanges;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class CreateTaskTest {

  @Test
  void aBackupBeginsAgainAfterALoss() {
    BackupJob.Checkpoint halfway =
        new BackupJob.Checkpoint(1, 7, false, null, 50, PieceRanges.NONE);

    assertThat(CreateTask.canContinue(halfway, 7, false)).isTrue();
    assertThat(CreateTask.canContinue(halfway, 8, false)).isFalse();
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

    assertThat(CreateTask.access(AccessList.OPEN).open()).isTrue();
    assertThat(CreateTask.access(fenced).open()).isFalse();
  }
}
