package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeId;
import org.jspecify.annotations.Nullable;

/**
 * A volume's history since its creation, its cloning or its last rollback.
 *
 * @param origin the point that the branch began from; 0 for the first branch
 * @param volume the volume whose current state this branch is; null once that volume was deleted or
 *     rolled back
 */
public record Branch(long number, long origin, @Nullable VolumeId volume) {}
