package io.sandrift.volume.api.users;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.Schema;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes a user of the admin API.
 *
 * @param prefix the user is bound to volumes whose names begin so
 * @param quotaBytes the most that the sizes of these volumes may add up to; 0 means no limit
 */
public record UserRequest(
    @Schema(pattern = "^[a-z0-9]([a-z0-9._@+-]{0,61}[a-z0-9])?$") String name,
    @Schema(ref = "RoleName") String role,
    @Nullable String prefix,
    @NonNegative Optional<Long> quotaBytes,
    @Schema(ref = "TokenLifetime") Optional<Long> expiresInSeconds)
    implements ApiRequest {}
