package io.sandrift.volume.api.users;

import io.sandrift.volume.api.ApiRequest;
import java.util.Optional;

/** Gives a user a new token. */
public record UserTokenRequest(Optional<Long> expiresInSeconds) implements ApiRequest {}
