package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import org.jspecify.annotations.Nullable;

/**
 * Restores a volume from the trash.
 *
 * @param as its new name; by default the one that it had
 */
public record TrashRestoreRequest(@Nullable String as) implements ApiRequest {}
