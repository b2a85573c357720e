package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Reserves space on this server's other disks for rebuilding the replicas of a dead disk, and
 * admits only those that fit. The primaries rebuild the rest on other servers. Safe for all
 * threads.
 */
final class LocalRebuilds {
  private final ServerId self;
  private final Function<VolumeId, Optional<PartitionMap>> maps;
  private final LongSupplier freeBytes;

  /** The sizes of the admitted copies that aren't in sync yet. */
  private final Map<PartitionId, Long> arriving = new HashMap<>();

  LocalRebuilds(
      ServerId self, Function<VolumeId, Optional<PartitionMap>> maps, LongSupplier freeBytes) {
    this.self = self;
    this.maps = maps;
    this.freeBytes = freeBytes;
  }

  /** Reserves space for all these copies, or for none. */
  synchronized boolean admits(VolumeId id, Set<Integer> partitions, long bytesEach) {
    partitions.forEach(partition -> arriving.remove(new PartitionId(id, partition)));
    if (!partitions.isEmpty()
        && arrivingBytes() + partitions.size() * bytesEach > freeBytes.getAsLong()) {
      return false;
    }
    partitions.forEach(partition -> arriving.put(new PartitionId(id, partition), bytesEach));
    return true;
  }

  /** The space that is reserved. Other new replicas must not count on it. */
  synchronized long arrivingBytes() {
    arriving
        .keySet()
        .removeIf(
            its ->
                maps.apply(its.volume())
                    .filter(map -> map.entry(its.number()).isBehind(self))
                    .isEmpty());
    return arriving.values().stream().mapToLong(Long::longValue).sum();
  }
}
