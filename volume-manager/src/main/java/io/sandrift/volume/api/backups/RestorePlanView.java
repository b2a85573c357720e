package io.sandrift.volume.api.backups;

import java.util.List;

/** The newest backup of each volume at a target, with the step that would restore that volume. */
public record RestorePlanView(List<BackupView> volumes) {}
