package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;

/** Demotes a mirror. */
public record DemotionRequest(boolean force) implements ApiRequest {}
