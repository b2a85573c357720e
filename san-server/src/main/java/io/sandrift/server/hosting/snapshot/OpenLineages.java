package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.concurrent.CompletableFuture;

/** The lineages that are open at this server, as far as cuts need them. Safe for all threads. */
interface OpenLineages {

  /**
   * @throws RetryableSnapshotException if it isn't open here
   */
  SnapshotGate gate(VolumeId lineage);

  /** Its map, no older than this call. */
  CompletableFuture<PartitionMap> freshMap(VolumeId lineage);

  /** Makes durable what was written to it, at all members of all its sets. */
  CompletableFuture<IoStatus> flush(VolumeId lineage);
}
