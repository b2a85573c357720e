package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;

/** Plays a scene of the demo. */
public record DemoRequest(String scene) implements ApiRequest {}
