package io.sandrift.volume.partition;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates partition maps from their old location, beneath the volume's znode, to znodes of their
 * own that are named by id. Each map takes one transaction, so the migration may be interrupted
 * anywhere, and several servers may run it at once. For one thread; blocks on ZooKeeper.
 */
public final class MapMigration {

  private static final Logger log = LoggerFactory.getLogger(MapMigration.class);

  private final PartitionMaps maps;

  public MapMigration(CuratorFramework zookeeper) {
    this.maps = new PartitionMaps(zookeeper);
  }

  /** Migrates the maps of these volumes. A map that changes meanwhile is left for the next call. */
  public void advance(List<Volume> volumes) {
    volumes.forEach(this::migrate);
  }

  /** Migrates one map. An unreadable map doesn't hold up the other maps. */
  private void migrate(Volume volume) {
    try {
      maps.migrate(volume.key());
    } catch (CatalogException e) {
      log.debug("The map of volume '{}' is migrated later: {}", volume.name(), e.getMessage());
    }
  }
}
