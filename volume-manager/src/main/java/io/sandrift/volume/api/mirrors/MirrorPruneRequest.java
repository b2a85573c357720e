package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/** Deletes a mirror's oldest recovery points. */
public record MirrorPruneRequest(@Default("") String through) implements ApiRequest {}
