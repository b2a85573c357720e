package io.sandrift.volume.catalog;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;

/**
 * Encodes and decodes the catalog records of the volumes in a lineage (a volume with its snapshots
 * and clones), so that they can be saved outside ZooKeeper. It also builds the ZooKeeper operations
 * that restore such records.
 */
public final class MemberRecords {
  private MemberRecords() {}

  public static String encode(Volume volume) {
    return new String(VolumeJson.encode(volume), StandardCharsets.UTF_8);
  }

  /**
   * @throws UnreadableVolumeException if the text is not a valid record
   */
  public static Volume decode(String record) {
    return VolumeJson.decode(record.getBytes(StandardCharsets.UTF_8), 0);
  }

  /**
   * The operations that remove some records of a lineage and add others. They mark nothing as
   * deleted, so no data are freed. Blocks on ZooKeeper.
   *
   * @param relative any volume of the lineage that ZooKeeper has
   */
  public static List<CuratorOp> exchangeOperations(
      CuratorFramework zookeeper, Volume relative, List<Volume> removed, List<Volume> added)
      throws Exception {
    List<CuratorOp> operations = new ArrayList<>();
    for (Volume volume : removed) {
      String path = ZooKeeperVolumeCatalog.path(volume.key());
      for (String child : Znodes.children(zookeeper, path)) {
        operations.add(zookeeper.transactionOp().delete().forPath(path + "/" + child));
      }
      operations.add(
          zookeeper.transactionOp().delete().withVersion(volume.version()).forPath(path));
      String schedules = ZooKeeperVolumeCatalog.SCHEDULES + "/" + volume.id();
      if (Znodes.find(zookeeper, schedules).isPresent()) {
        operations.add(zookeeper.transactionOp().delete().forPath(schedules));
      }
    }
    String pointer = "/" + ZooKeeperVolumeCatalog.PARTITIONS;
    byte[] toMap =
        zookeeper.getData().forPath(ZooKeeperVolumeCatalog.path(relative.key()) + pointer);
    for (Volume volume : added) {
      String path = ZooKeeperVolumeCatalog.path(volume.key());
      operations.add(zookeeper.transactionOp().create().forPath(path, VolumeJson.encode(volume)));
      operations.add(zookeeper.transactionOp().create().forPath(path + pointer, toMap));
    }
    return operations;
  }
}
