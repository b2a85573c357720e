package io.sandrift.server.block;

import io.sandrift.volume.partition.PartitionMap;
import java.util.concurrent.CompletableFuture;

/** Supplies a volume's partition map. Safe for all threads. */
public interface MapSource {

  /** The newest map that this server knows. */
  PartitionMap current();

  /**
   * Fetches a newer map than {@code known}, after a primary has reported that one exists.
   * Concurrent callers share one fetch.
   *
   * @return the newest map, perhaps {@code known} again; fails when it can't be read now
   */
  CompletableFuture<PartitionMap> refresh(PartitionMap known);

  /**
   * Signals that a request is waiting for a failover, so the next map should be fetched as soon as
   * it exists.
   */
  default void expectChange() {}
}
