package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;

/**
 * Lets another initiator continue an import.
 *
 * @param initiator the one initiator that may still log in, if the access list allows it.
 *     Administrators' passes always may
 */
public record ImportInitiatorRequest(String initiator) implements ApiRequest {}
