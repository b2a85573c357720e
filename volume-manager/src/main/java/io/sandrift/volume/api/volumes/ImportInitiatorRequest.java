package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;

/** Lets another initiator continue an import. */
public record ImportInitiatorRequest(String initiator) implements ApiRequest {}
