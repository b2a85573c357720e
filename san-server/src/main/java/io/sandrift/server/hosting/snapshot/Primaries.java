package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Records which server is the primary of each partition of a volume, in one version of the
 * partition map. Snapshot operations compare it with a later map, which shows whether a primary has
 * changed or may have lost writes. Immutable.
 */
record Primaries(PartitionMap map) {

  /** The partitions that each server leads. */
  Map<ServerId, List<Integer>> partitions() {
    return IntStream.range(0, map.size())
        .boxed()
        .collect(Collectors.groupingBy(partition -> map.entry(partition).primary()));
  }

  Set<ServerId> servers() {
    return partitions().keySet();
  }

  /**
   * Whether no other server can have been primary of any partition until that map. Losing the role
   * and regaining it takes two changes of an entry.
   */
  boolean stayedUntil(PartitionMap later) {
    return IntStream.range(0, map.size())
        .allMatch(partition -> stayed(map.entry(partition), later.entry(partition)));
  }

  /** Whether no partition can have lost unsynced writes until that map. */
  boolean keptWritesUntil(PartitionMap later) {
    return IntStream.range(0, map.size())
        .noneMatch(partition -> later.entry(partition).hasGapSince(map.entry(partition).epoch()));
  }

  private static boolean stayed(PartitionState before, PartitionState after) {
    return after.primary().equals(before.primary()) && after.epoch() - before.epoch() < 2;
  }
}
