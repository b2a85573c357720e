package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;
import org.jspecify.annotations.Nullable;

/** Restores a backup, or makes a standby volume. */
public record BackupRestoreRequest(
    String volume,
    @Nullable String backup,
    @Nullable String as,
    @Nullable String into,
    boolean force,
    boolean standby,
    boolean skipDamaged,
    boolean acceptLoss,
    @Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {}
