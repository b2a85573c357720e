package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;
import java.util.Optional;

/**
 * Verifies all backups at a target, a volume's, or one.
 *
 * @param bytesPerSecond limit of the job; 0 for none
 */
public record BackupVerifyRequest(
    Optional<String> volume,
    Optional<String> backup,
    @Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {}
