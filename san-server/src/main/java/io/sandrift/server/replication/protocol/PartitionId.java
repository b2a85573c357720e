package io.sandrift.server.replication.protocol;

import io.sandrift.volume.catalog.VolumeId;

/** One partition of one volume. */
public record PartitionId(VolumeId volume, int number) {}
