package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The newest backup of each volume at a target, with the step that would restore that volume. */
@AnswerOf("GET /v1/backup-targets/{target}/restores")
public record RestorePlanView(List<BackupView> volumes) {}
