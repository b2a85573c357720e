package io.sandrift.server.block;

import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A lineage (a volume with its snapshots and clones) that is open on this server, whether or not
 * any of its partitions are stored here. Thread-safe.
 */
public interface HostedLineage {

  /** The lineage's current name, size and number of replicas. */
  LineageSpec spec();

  /** The gates through which requests reach the lineage's partitions here. */
  LineageGates gates();

  /** The lineage's space in this server's store, whether the map places it here or not. */
  ExtentUsage extents();

  /** The newest map that this server knows. */
  PartitionMap map();

  /** Reads the map from ZooKeeper, and applies it if it is newer. */
  CompletableFuture<PartitionMap> refresh();

  /** Refreshes the map, and fails unless data that it doesn't place here may be freed. */
  default CompletableFuture<?> refreshBeforeFreeing() {
    return refresh();
  }

  /** The reads that began at this server since the lineage was opened. */
  default ReadCounts reads() {
    return new ReadCounts();
  }

  default StripeLayout layout() {
    return new StripeLayout(spec().stripeUnitBytes(), spec().partitions());
  }

  /**
   * The epochs, by nexus, of the logins at this server whose connections are closed, but whose
   * writes may still be on their way to a primary.
   */
  default Map<String, Long> closedLogins() {
    return Map.of();
  }
}
