package io.sandrift.volume.api.users;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.AnswerOf;

/** A user with its new token, which no later answer shows. */
@AnswerOf({"POST /v1/users", "POST /v1/users/{user}/token"})
public record UserTokenView(@JsonUnwrapped UserView user, String token) {}
