package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeId;
import org.jspecify.annotations.Nullable;

/**
 * One branch in a lineage's tree of snapshots: a volume's linear history since it was created,
 * cloned or last rolled back.
 *
 * @param origin the point that the branch began from; 0 for the first branch
 * @param volume the volume whose current state this branch is; null once that volume was deleted or
 *     rolled back
 */
public record Branch(long number, long origin, @Nullable VolumeId volume) {}
