package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.block.HostedVolume;
import io.sandrift.server.block.HostedVolumes;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGate;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.LocalVolume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The lineages among what this server hosts. */
record HostedLineages(
    HostedVolumes volumes,
    ExtentStore store,
    Function<VolumeId, CompletableFuture<IoStatus>> flushes)
    implements OpenLineages {

  HostedVolume get(VolumeId lineage) {
    Optional<HostedVolume> open = volumes.hosted(lineage);
    if (open.isEmpty()) {
      volumes.open(lineage); // for the next attempt
    }
    return open.orElseThrow(HostedLineages::notOpen);
  }

  LocalVolume extents(VolumeId lineage) {
    return store.find(lineage).orElseThrow(HostedLineages::notOpen);
  }

  @Override
  public LineageGate gate(VolumeId lineage) {
    return get(lineage).owned().lineageGate();
  }

  @Override
  public CompletableFuture<PartitionMap> freshMap(VolumeId lineage) {
    return volumes.open(lineage).thenCompose(HostedVolume::refresh);
  }

  @Override
  public CompletableFuture<IoStatus> flush(VolumeId lineage) {
    return flushes.apply(lineage);
  }

  private static Setback notOpen() {
    return new Setback("a server hasn't opened the volume");
  }
}
