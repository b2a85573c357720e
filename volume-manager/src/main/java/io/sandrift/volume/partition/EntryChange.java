package io.sandrift.volume.partition;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A wish for one partition's next entry.
 *
 * @param outcome done once nobody waits for it any more
 */
record EntryChange(int partition, PartitionEntry to, CompletableFuture<PartitionMap> outcome) {

  /** Whether it follows on the partition's entry among these. */
  boolean fits(List<PartitionEntry> entries) {
    return to.follows(entries.get(partition));
  }

  boolean isTakeoverIn(PartitionMap map) {
    return !map.entry(partition).primary().equals(to.primary());
  }

  boolean isOver() {
    return outcome.isDone();
  }
}
