package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.NonNegative;

/**
 * Removes a server.
 *
 * @param bytesPerSecond the most to copy each second; 0, or nothing, is no limit
 */
public record ServerRemovalRequest(@Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {}
