package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.Schema;
import java.util.List;

/**
 * Backs volumes up, all as of one moment.
 *
 * @param acceptLoss needed for a damaged volume
 * @param bytesPerSecond limit of the job; 0 for none
 */
public record BackupRequest(
    @Schema(required = true) List<String> volumes,
    boolean acceptLoss,
    @Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {}
