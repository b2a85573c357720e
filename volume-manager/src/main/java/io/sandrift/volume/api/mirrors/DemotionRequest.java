package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;

/**
 * Demotes a mirror.
 *
 * @param force detach and disconnect the hosts
 */
public record DemotionRequest(boolean force) implements ApiRequest {}
