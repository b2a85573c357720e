package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;

/** Renames a volume. */
public record RenameRequest(@Schema(ref = "VolumeName") String name) implements ApiRequest {}
