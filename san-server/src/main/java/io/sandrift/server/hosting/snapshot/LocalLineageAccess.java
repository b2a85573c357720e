package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.replication.disks.DiskRouter;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Gives the code for taking snapshots access to this server's lineages (a lineage is a volume with
 * its snapshots and clones). For each lineage it supplies the gate that pauses writes, the
 * partition map, the stored data, and a way to flush.
 */
public record LocalLineageAccess(
    HostedLineages volumes, Disks disks, Function<VolumeId, CompletableFuture<IoStatus>> flushes)
    implements LineageAccess {

  HostedLineage get(VolumeId lineage) {
    Optional<HostedLineage> open = volumes.hosted(lineage);
    if (open.isEmpty()) {
      volumes.open(lineage); // opens it in time for the next attempt
    }
    return open.orElseThrow(LocalLineageAccess::notOpen);
  }

  DiskRouter extents(VolumeId lineage) {
    return disks.opened(lineage).orElseThrow(LocalLineageAccess::notOpen);
  }

  @Override
  public SnapshotGate gate(VolumeId lineage) {
    return get(lineage).gates().snapshotGate();
  }

  @Override
  public CompletableFuture<PartitionMap> freshMap(VolumeId lineage) {
    return volumes.open(lineage).thenCompose(HostedLineage::refresh);
  }

  @Override
  public CompletableFuture<IoStatus> flush(VolumeId lineage) {
    return flushes.apply(lineage);
  }

  private static RetryableSnapshotException notOpen() {
    return new RetryableSnapshotException("a server hasn't opened the volume");
  }
}
