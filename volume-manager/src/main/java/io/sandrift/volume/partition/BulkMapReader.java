package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/** Reads many partition maps with few requests. Used by one thread; blocks on ZooKeeper. */
public final class BulkMapReader {
  private final CuratorFramework zookeeper;
  private final BiConsumer<String, CatalogException> onUnreadable;
  private final Map<ServerId, ServerId> serverIds = new HashMap<>();

  /**
   * @param onUnreadable called with the path of each map that is damaged, or has a newer format
   */
  public BulkMapReader(
      CuratorFramework zookeeper, BiConsumer<String, CatalogException> onUnreadable) {
    this.zookeeper = zookeeper;
    this.onUnreadable = onUnreadable;
  }

  /**
   * Returns the volumes' maps, by lineage; volumes without a map are left out.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public Map<VolumeId, PackedMap> read(Collection<Volume> volumes) {
    Map<VolumeId, PackedMap> found = new HashMap<>();
    Znodes.forEach(
        zookeeper,
        volumes.stream()
            .map(Volume::lineage)
            .distinct()
            .map(ZooKeeperVolumeCatalog::mapPath)
            .toList(),
        znode -> decode(znode, found));
    return found;
  }

  private void decode(ChildData znode, Map<VolumeId, PackedMap> found) {
    try {
      PackedMap map =
          new PackedMap(
              PartitionMapJson.decode(znode).map(),
              id -> serverIds.computeIfAbsent(id, first -> id));
      found.put(map.volume(), map);
    } catch (CatalogException e) {
      onUnreadable.accept(znode.getPath(), e);
    }
  }
}
