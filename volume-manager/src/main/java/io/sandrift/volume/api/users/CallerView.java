package io.sandrift.volume.api.users;

import io.sandrift.volume.api.AnswerOf;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request, as the server has identified it. The prefix and the quota are as in
 * {@link UserView}.
 */
@AnswerOf("GET /v1/whoami")
public record CallerView(
    String name, String role, @Nullable String prefix, @Nullable Long quotaBytes) {}
