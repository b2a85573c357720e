package io.sandrift.volume.api.repartition;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The load on each partition of a volume, which is the input for rebalancing by load. */
public record VolumeLoadView(String volume, List<PartitionLoad> partitions) {

  /**
   * The rates are null if they aren't known.
   *
   * @param server the partition's primary
   */
  public record PartitionLoad(
      int partition,
      String server,
      @Nullable Double operationsPerSecond,
      @Nullable Double bytesPerSecond) {}
}
