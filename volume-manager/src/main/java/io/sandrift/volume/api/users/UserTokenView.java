package io.sandrift.volume.api.users;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.Schema;

/** A user with its new token, which no later answer shows. */
public record UserTokenView(
    @JsonUnwrapped UserView user, @Schema(example = "sdt_9v...") String token) {}
