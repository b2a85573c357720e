package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeId;
import org.jspecify.annotations.Nullable;

/**
 * One branch in the snapshot tree of a lineage (a volume with its snapshots and clones). A branch
 * is a volume's linear history since it was created, cloned or last rolled back. The snapshots
 * along it are called points.
 *
 * @param origin the point that the branch began from; 0 for the first branch
 * @param volume the volume whose current state this branch is; null once that volume was deleted or
 *     rolled back
 */
public record Branch(long number, long origin, @Nullable VolumeId volume) {}
