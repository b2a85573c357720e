package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** All lineages, open or closed. Lags a little behind ZooKeeper. Safe for all threads. */
public interface KnownLineages {

  /** For a server that keeps every volume open. */
  KnownLineages NONE = new KnownLineages() {};

  /** Empty until its partitions are placed. */
  default Optional<KnownLineage> find(VolumeId id) {
    return Optional.empty();
  }

  /** Whether its partitions are placed. */
  default boolean contains(VolumeId id) {
    return false;
  }

  /**
   * @throws CatalogException if it can't be read
   */
  default Lineage lineage(VolumeId id) {
    return Lineage.plain(id);
  }

  /** In the same order at all servers. */
  default List<VolumeId> ids() {
    return List.of();
  }

  /** The servers that hold, or are to hold, any partition. */
  default Set<ServerId> holders() {
    return Set.of();
  }

  /**
   * Reports every lineage, and then each one whose volumes, map or snapshots change. The listener
   * must not block.
   */
  default void watch(Consumer<VolumeId> listener) {}

  /** Blocks until this view includes all changes made before the call. */
  default void catchUp() {}
}
