package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The backup jobs that began because a loss of data was accepted. */
@AnswerOf("DELETE /v1/backup-losses/{volume}")
public record BackupJobList(List<BackupJobView> jobs) {}
