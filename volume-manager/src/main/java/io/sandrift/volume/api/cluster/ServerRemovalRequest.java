package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;

/** Removes a server. */
public record ServerRemovalRequest(@Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {}
