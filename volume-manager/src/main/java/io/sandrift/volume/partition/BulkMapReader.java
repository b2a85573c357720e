package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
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
    readById(volumes.stream().map(Volume::lineage).distinct().toList(), found);
    List<String> beneathNames =
        volumes.stream()
            .filter(volume -> !volume.isClone() && !found.containsKey(volume.id()))
            .map(volume -> PartitionMaps.path(volume.key()))
            .toList();
    List<VolumeId> migratedMeanwhile = new ArrayList<>();
    Znodes.forEach(
        zookeeper,
        beneathNames,
        znode ->
            PartitionMapJson.pointsTo(znode.getData())
                .ifPresentOrElse(migratedMeanwhile::add, () -> decode(znode, found)));
    readById(migratedMeanwhile, found);
    return found;
  }

  private void readById(List<VolumeId> lineages, Map<VolumeId, PackedMap> found) {
    Znodes.forEach(
        zookeeper,
        lineages.stream().map(ZooKeeperVolumeCatalog::mapPath).toList(),
        znode -> decode(znode, found));
  }

  private void decode(ChildData znode, Map<VolumeId, PackedMap> found) {
    try {
      PackedMap map =
          new PackedMap(
              PartitionMapJson.decode(znode), id -> serverIds.computeIfAbsent(id, first -> id));
      found.put(map.volume(), map);
    } catch (CatalogException e) {
      onUnreadable.accept(znode.getPath(), e);
    }
  }
}
