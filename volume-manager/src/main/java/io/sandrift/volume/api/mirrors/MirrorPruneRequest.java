package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Deletes a mirror's oldest recovery points.
 *
 * @param through the last one to delete; by default the oldest
 */
public record MirrorPruneRequest(@Default("") String through) implements ApiRequest {}
