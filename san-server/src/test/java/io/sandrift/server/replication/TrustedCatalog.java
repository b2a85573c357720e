package io.sandrift.server.replication;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.concurrent.CompletableFuture;

/**
 * A stub of {@link RestoreChecks} for tests in which no disk or ZooKeeper is restored from a
 * backup.
 */
public final class TrustedCatalog implements RestoreChecks {
  @Override
  public CompletableFuture<?> save(VolumeId lineage) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<?> raiseCounter() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean mayChange(PartitionMap map) {
    return true;
  }

  @Override
  public CompletableFuture<?> beforeFreeing(PartitionMap map) {
    return CompletableFuture.completedFuture(null);
  }
}
