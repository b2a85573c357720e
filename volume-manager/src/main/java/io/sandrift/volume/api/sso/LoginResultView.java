package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The result of a sign-in. It has neither a sign-in nor a token while the provider waits for the
 * person.
 *
 * @param slowDown whether the provider wants five more seconds between requests
 */
public record LoginResultView(
    @Nullable SignInView signIn,
    @Schema(example = "sdt_9v...") @Nullable String token,
    boolean slowDown) {}
