package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Restores a volume from the trash.
 *
 * @param as its new name; by default the one that it had
 */
public record TrashRestoreRequest(@Schema(ref = "VolumeName") @Nullable String as)
    implements ApiRequest {}
