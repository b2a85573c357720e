package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup, or makes a standby volume.
 *
 * @param volume name or id
 * @param backup the newest unless given
 * @param as name of the new volume
 * @param into an existing volume to overwrite, after a snapshot
 * @param force cut off that volume's hosts
 * @param acceptLoss needed without 'backup' if the newest follows a loss of data
 * @param bytesPerSecond limit of the job; 0 for none
 */
public record BackupRestoreRequest(
    String volume,
    Optional<String> backup,
    @Nullable String as,
    @Nullable String into,
    boolean force,
    boolean standby,
    boolean skipDamaged,
    boolean acceptLoss,
    @Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {}
