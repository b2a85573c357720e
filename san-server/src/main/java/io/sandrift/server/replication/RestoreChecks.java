package io.sandrift.server.replication;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.concurrent.CompletableFuture;

/**
 * The operations through which replication detects a disk or a ZooKeeper that was restored from an
 * older backup; see {@code RestoreDetection}. Thread-safe; no method blocks.
 */
public interface RestoreChecks {
  /** Completes once this server's disk has the lineage's map as ZooKeeper has it now. */
  CompletableFuture<?> save(VolumeId lineage);

  /** Completes once every earlier copy of this server's disk would be recognised as old. */
  CompletableFuture<?> raiseCounter();

  /** Whether enough servers have checked ZooKeeper for this map's in-sync sets to be changed. */
  boolean mayChange(PartitionMap map);

  /** Saves like {@link #save}, but fails unless data may be freed by this map. */
  CompletableFuture<?> beforeFreeing(PartitionMap map);
}
