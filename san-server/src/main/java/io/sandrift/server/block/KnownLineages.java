package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * This server's cached view of all lineages (volumes with their snapshots and clones), open or
 * closed. It lags a little behind ZooKeeper. Thread-safe.
 */
public interface KnownLineages {

  /** Returns a lineage; empty until its partitions are placed. */
  Optional<KnownLineage> find(VolumeId id);

  /** Whether its partitions are placed. */
  boolean contains(VolumeId id);

  /**
   * @throws CatalogException if it can't be read
   */
  Lineage lineage(VolumeId id);

  /** Returns the ids of all lineages, in the same order on all servers. */
  List<VolumeId> ids();

  /** The servers that hold, or are to hold, any partition. */
  Set<ServerId> holders();

  /** The servers that hold, or are to hold, a partition of a replicated lineage. */
  default Set<ServerId> replicaHolders() {
    return holders();
  }

  /**
   * Reports every lineage, and then each one whose volumes, map or snapshots change. The listener
   * must not block.
   */
  void watch(Consumer<VolumeId> listener);

  /** Blocks until this view includes all changes made before the call. */
  void catchUp();
}
