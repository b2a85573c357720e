package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.space.CopySize;
import java.util.List;
import java.util.Set;

/**
 * A volume's partitions and disk class, as input for a repartition plan.
 *
 * @param partitions by number
 * @param diskClass that it is pinned to; empty for any
 * @param withoutClass the servers that lack that class
 */
public record VolumeFacts(
    VolumeName name,
    VolumeId id,
    List<PartitionFacts> partitions,
    String diskClass,
    Set<ServerId> withoutClass,
    long sizeBytes) {

  public VolumeFacts {
    partitions = List.copyOf(partitions);
  }

  CopySize copyOf(PartitionFacts partition) {
    return new CopySize(partition.usedBytes(), sizeBytes / partitions.size());
  }
}
