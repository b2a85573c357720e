package io.sandrift.volume.partition;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.api.transaction.TransactionOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the partition maps that releases up to 0.7 have stored beneath their volumes' znodes to
 * znodes of their own. A server runs it at each start, before it reads any map, since a catalog
 * recovery may bring such maps back. Each map takes one transaction, so the migration may be
 * interrupted anywhere, and several servers may run it at once. Blocks on ZooKeeper.
 */
public final class MapMigration {

  private static final Logger log = LoggerFactory.getLogger(MapMigration.class);

  private MapMigration() {}

  /**
   * Returns once every readable map is in its place. Takes one request for every 250 volumes if
   * there is nothing to move.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public static void run(CuratorFramework zookeeper) {
    List<String> paths =
        Znodes.children(zookeeper, ZooKeeperVolumeCatalog.VOLUMES).stream()
            .map(
                key ->
                    ZKPaths.makePath(
                        ZooKeeperVolumeCatalog.VOLUMES, key, ZooKeeperVolumeCatalog.PARTITIONS))
            .toList();
    for (ChildData znode : Znodes.read(zookeeper, paths)) {
      if (isOldMap(znode)) {
        try {
          Znodes.retrying(
              "move the partition map " + znode.getPath(),
              () -> migrate(zookeeper, znode.getPath()));
        } catch (DamagedCatalogException e) {
          log.error("Skipping {}: {}", znode.getPath(), e.getMessage());
        }
      }
    }
  }

  private static boolean isOldMap(ChildData znode) {
    return PartitionMapJson.pointsTo(znode.getData()).isEmpty();
  }

  /** Returns false if another server came first. */
  private static boolean migrate(CuratorFramework zookeeper, String path) throws Exception {
    Optional<ChildData> record = Znodes.find(zookeeper, ZKPaths.getPathAndNode(path).getPath());
    Optional<ChildData> old = Znodes.find(zookeeper, path).filter(MapMigration::isOldMap);
    if (record.isEmpty() || old.isEmpty()) {
      return false;
    }
    VolumeId id = ZooKeeperVolumeCatalog.decode(record.get()).id();
    PartitionMap map = PartitionMapJson.decode(old.get()).map();
    int version = old.get().getStat().getVersion();
    TransactionOp op = zookeeper.transactionOp();
    List<CuratorOp> operations = new ArrayList<>();
    if (map.volume().equals(id)) {
      operations.add(op.setData().withVersion(version).forPath(path, PartitionMapJson.pointer(id)));
      // A recovery may bring back a catalog that was saved with half of this transaction. The moved
      // map is the newer one then.
      if (Znodes.find(zookeeper, ZooKeeperVolumeCatalog.mapPath(id)).isEmpty()) {
        operations.add(MapZnodes.creating(zookeeper, map));
      }
    } else {
      // A deleted volume of the same name has left it, and this one isn't placed yet.
      operations.add(op.delete().withVersion(version).forPath(path));
    }
    MapZnodes.commitUnlessDeleted(zookeeper, id, operations);
    return true;
  }
}
