package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;

/**
 * Releases what a mirror holds.
 *
 * @param volumes only these; by default all that is held
 */
public record MirrorReleaseRequest(List<String> volumes) implements ApiRequest {}
