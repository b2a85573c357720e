package io.sandrift.volume.api.users;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;

/**
 * Changes the quota of a user who is bound to a prefix.
 *
 * @param quotaBytes the most that the sizes of these volumes may add up to; 0 means no limit
 */
public record QuotaRequest(@NonNegative long quotaBytes) implements ApiRequest {}
