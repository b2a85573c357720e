package io.sandrift.volume.partition;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A queued request to replace one partition's entry in the partition map.
 *
 * @param outcome done once the change has succeeded, failed or timed out
 */
record PartitionStateChange(
    int partition, PartitionState to, CompletableFuture<PartitionMap> outcome) {

  /** Whether the new entry is a valid successor of the partition's entry in this list. */
  boolean fits(List<PartitionState> entries) {
    return to.follows(entries.get(partition));
  }

  boolean isTakeoverIn(PartitionMap map) {
    return !map.entry(partition).primary().equals(to.primary());
  }

  boolean isDone() {
    return outcome.isDone();
  }
}
