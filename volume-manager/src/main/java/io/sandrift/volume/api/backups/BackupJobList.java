package io.sandrift.volume.api.backups;

import java.util.List;

/** The backup jobs that began because a loss of data was accepted. */
public record BackupJobList(List<BackupJobView> jobs) {}
