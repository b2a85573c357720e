package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.concurrent.CompletableFuture;

/**
 * The operations that the code for taking snapshots needs on a lineage (a volume with its snapshots
 * and clones) that is open on this server: pausing writes, reading the current partition map, and
 * flushing. Safe for all threads.
 */
interface LineageAccess {

  /**
   * @throws RetryableSnapshotException if it isn't open here
   */
  SnapshotGate gate(VolumeId lineage);

  /** Its map, no older than this call. */
  CompletableFuture<PartitionMap> freshMap(VolumeId lineage);

  /** Makes the lineage's writes durable at all in-sync replicas. */
  CompletableFuture<IoStatus> flush(VolumeId lineage);
}
