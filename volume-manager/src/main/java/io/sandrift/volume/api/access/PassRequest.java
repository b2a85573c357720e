package io.sandrift.volume.api.access;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Asks for a pass to copy a volume.
 *
 * @param initiator of an earlier pass, for another secret that lasts longer
 */
public record PassRequest(@Default("") String initiator) implements ApiRequest {}
