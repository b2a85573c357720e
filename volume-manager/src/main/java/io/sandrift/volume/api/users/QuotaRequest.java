package io.sandrift.volume.api.users;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.NonNegative;

/** Changes the quota of a user who is bound to a prefix. */
public record QuotaRequest(@NonNegative long quotaBytes) implements ApiRequest {}
