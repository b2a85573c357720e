package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;

/** Renames a volume. */
public record RenameRequest(String name) implements ApiRequest {}
