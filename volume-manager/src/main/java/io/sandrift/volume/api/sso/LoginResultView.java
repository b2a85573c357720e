package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.AnswerOf;
import org.jspecify.annotations.Nullable;

/**
 * The result of a sign-in. It has neither a sign-in nor a token while the provider waits for the
 * person.
 *
 * @param slowDown whether the provider wants five more seconds between requests
 */
@AnswerOf({"POST /v1/login/browser/token", "POST /v1/login/device/token"})
public record LoginResultView(
    @Nullable SignInView signIn, @Nullable String token, boolean slowDown) {}
