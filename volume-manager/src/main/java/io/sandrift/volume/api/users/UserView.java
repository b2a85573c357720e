package io.sandrift.volume.api.users;

import io.sandrift.volume.api.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A user of the admin API.
 *
 * @param rotated when its present token was made
 * @param prefix with which the names of its volumes begin; absent if it may use all
 * @param quotaBytes the most that the sizes of these volumes may add up to; 0 means no limit
 * @param expires absent if the token never does
 * @param madeBy who made the present token; absent if that wasn't recorded
 * @param madeBySubject the identity provider's id of that person, if they had signed in there
 */
public record UserView(
    String name,
    @Schema(ref = "RoleName") String role,
    Instant created,
    Instant rotated,
    @Nullable String prefix,
    @Nullable Long quotaBytes,
    @Nullable Instant expires,
    @Nullable String madeBy,
    @Nullable String madeBySubject) {}
