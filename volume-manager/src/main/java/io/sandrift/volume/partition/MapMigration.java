package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the maps that lie beneath their volumes' names into znodes of their own, once no server
 * needs the old place. Each map takes one transaction, so the migration may be interrupted
 * anywhere, and several servers may run it at once. For one thread; blocks on ZooKeeper.
 */
public final class MapMigration {

  private static final Logger log = LoggerFactory.getLogger(MapMigration.class);

  private final CuratorFramework zookeeper;
  private final VolumeCatalog catalog;
  private final PartitionMaps maps;

  private List<ServerId> awaited = List.of();

  public MapMigration(CuratorFramework zookeeper, VolumeCatalog catalog) {
    this.zookeeper = zookeeper;
    this.catalog = catalog;
    this.maps = new PartitionMaps(zookeeper);
  }

  /**
   * Migrates all maps of the catalog.
   *
   * @param isReady tests each server that ever was in the cluster: whether it certainly doesn't
   *     need maps beneath names
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void advance(Predicate<ServerId> isReady) {
    Set<String> migrated = Set.copyOf(Znodes.children(zookeeper, ZooKeeperVolumeCatalog.MAPS));
    advance(
        catalog.list().stream()
            .filter(volume -> !migrated.contains(volume.lineage().toString()))
            .toList(),
        isReady);
  }

  /** Migrates the maps of these volumes. A map that changes meanwhile is left for the next call. */
  public void advance(List<Volume> volumes, Predicate<ServerId> isReady) {
    for (Volume volume : volumes) {
      if (!areAll(isReady)) {
        return;
      }
      migrate(volume);
    }
  }

  /** Migrates one map. An unreadable map doesn't hold up the other maps. */
  private void migrate(Volume volume) {
    try {
      maps.migrate(volume.key());
    } catch (CatalogException e) {
      log.debug("The map of volume '{}' is migrated later: {}", volume.name(), e.getMessage());
    }
  }

  private boolean areAll(Predicate<ServerId> isReady) {
    List<ServerId> others =
        Znodes.children(zookeeper, DeletionMarks.SERVERS).stream()
            .map(ServerId::new)
            .filter(isReady.negate())
            .sorted()
            .toList();
    if (!others.isEmpty() && !others.equals(awaited)) {
      log.info("No partition maps are migrated until {} run this version or are removed", others);
    }
    awaited = others;
    return others.isEmpty();
  }
}
