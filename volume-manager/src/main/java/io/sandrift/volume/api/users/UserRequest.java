package io.sandrift.volume.api.users;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes a user of the admin API. */
public record UserRequest(
    String name,
    String role,
    @Nullable String prefix,
    @NonNegative Optional<Long> quotaBytes,
    Optional<Long> expiresInSeconds)
    implements ApiRequest {}
