package io.sandrift.volume.api.users;

import io.sandrift.volume.api.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request, as the server has identified it. The prefix and the quota are as in
 * {@link UserView}.
 *
 * @param prefix the user is bound to volumes whose names begin so
 * @param quotaBytes the most that the sizes of these volumes may add up to; 0 means no limit
 */
public record CallerView(
    String name,
    @Schema(ref = "RoleName") String role,
    @Nullable String prefix,
    @Nullable Long quotaBytes) {}
