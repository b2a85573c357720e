package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.space.FreeSpaceByDisk;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Reserves space on this server's other disks for rebuilding the replicas of a dead disk, and
 * admits only those that fit. The primaries rebuild the rest on other servers. Safe for all
 * threads.
 */
final class LocalRebuilds {
  private final ServerId self;
  private final Function<VolumeId, Optional<PartitionMap>> maps;
  private final Supplier<List<Fullness>> disks;

  /** The sizes of the admitted copies that aren't in sync yet. */
  private final Map<PartitionId, Long> arriving = new HashMap<>();

  LocalRebuilds(
      ServerId self,
      Function<VolumeId, Optional<PartitionMap>> maps,
      Supplier<List<Fullness>> disks) {
    this.self = self;
    this.maps = maps;
    this.disks = disks;
  }

  /** Reserves space for all these copies, or for none. */
  synchronized boolean admits(VolumeId id, Set<Integer> partitions, long bytesEach) {
    partitions.forEach(partition -> arriving.remove(new PartitionId(id, partition)));
    if (!partitions.isEmpty() && !fit(partitions.size(), bytesEach)) {
      return false;
    }
    partitions.forEach(partition -> arriving.put(new PartitionId(id, partition), bytesEach));
    return true;
  }

  /** Whether so many copies fit beside the reserved ones, each on one disk. */
  private boolean fit(int count, long bytesEach) {
    List<Fullness> all = disks.get();
    if (arrivingBytes() + count * bytesEach > SpaceAdmission.REBUILD.availableBytes(all)) {
      return false;
    }
    FreeSpaceByDisk space = new FreeSpaceByDisk(Map.of(self, all));
    arriving.values().forEach(bytes -> space.take(self, bytes));
    return bytesEach == 0
        || IntStream.range(0, count).allMatch(copy -> space.take(self, bytesEach));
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
