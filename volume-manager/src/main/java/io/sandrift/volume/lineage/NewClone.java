package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeSpec;

/**
 * A request to create a clone. Its id is chosen in advance, so that a retried transaction
 * recognizes the clone that it has already created.
 */
public record NewClone(VolumeSpec spec, VolumeId id, CompanionZnodes records) {}
