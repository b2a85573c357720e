package io.sandrift.volume.api.users;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.Optional;

/** Gives a user a new token. */
public record UserTokenRequest(@Schema(ref = "TokenLifetime") Optional<Long> expiresInSeconds)
    implements ApiRequest {}
