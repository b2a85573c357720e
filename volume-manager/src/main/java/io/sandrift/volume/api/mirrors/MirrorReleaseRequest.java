package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;

/** Releases what a mirror holds. */
public record MirrorReleaseRequest(List<String> volumes) implements ApiRequest {}
