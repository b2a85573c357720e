package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Objects;

/**
 * A partition's replicas, size and load, as input for a repartition plan.
 *
 * @param owner its primary; may be a server that isn't alive
 * @param usedBytes the extents of one copy
 * @param operationsPerSecond its load
 * @param replicas the servers that are to keep it, the preferred primary first
 * @param surplus the servers whose copies are dropped once all {@code replicas} are in sync
 */
public record PartitionFacts(
    ServerId owner,
    long usedBytes,
    double operationsPerSecond,
    List<ServerId> replicas,
    List<ServerId> surplus) {

  public PartitionFacts {
    Objects.requireNonNull(owner, "owner");
    replicas = List.copyOf(replicas);
    surplus = List.copyOf(surplus);
    if (usedBytes < 0 || !(operationsPerSecond >= 0)) {
      throw new IllegalArgumentException(
          "a partition of " + owner + " has a negative size or load");
    }
  }

  /** Creates a partition of a volume that asks for {@code wanted} replicas. */
  public static PartitionFacts of(
      PartitionState entry, int wanted, long usedBytes, double operationsPerSecond) {
    List<ServerId> all = entry.replicas();
    int kept = Math.min(wanted, all.size());
    return new PartitionFacts(
        entry.primary(),
        usedBytes,
        operationsPerSecond,
        all.subList(0, kept),
        all.subList(kept, all.size()));
  }

  /** Whether the server has a copy. */
  boolean isAt(ServerId server) {
    return replicas.contains(server) || surplus.contains(server);
  }
}
