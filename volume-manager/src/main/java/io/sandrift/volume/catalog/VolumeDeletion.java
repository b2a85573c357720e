package io.sandrift.volume.catalog;

import io.sandrift.load.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds and commits the ZooKeeper transaction that permanently deletes a volume. Znodes that a
 * lineage's volumes share are deleted with its last volume. Used once; blocks on ZooKeeper.
 */
final class VolumeDeletion {

  private static final Logger log = LoggerFactory.getLogger(VolumeDeletion.class);

  private final CuratorFramework zookeeper;
  private final Volume volume;
  private final List<CuratorOp> operations = new ArrayList<>();

  /** The servers that hold the volume's partitions. */
  private Set<String> holders = Set.of();

  VolumeDeletion(CuratorFramework zookeeper, Volume volume) {
    this.zookeeper = zookeeper;
    this.volume = volume;
  }

  /**
   * @param guard throws to refuse it; a change of the lineage after it has run fails the commit
   * @throws Exception if ZooKeeper fails, or a concurrent change came first
   */
  void commit(Runnable guard) throws Exception {
    volume.requireUnprotected("deleted");
    deleteRecord();
    deleteSchedules();
    operations.addAll(new NameIndex(zookeeper).changeOperations(volume, null));
    Optional<LineageMembers> members = LineageMembers.of(zookeeper, volume);
    if (members.isPresent()) {
      guard.run();
      operations.add(members.get().leaveOperation(volume));
    }
    Optional<ChildData> map =
        Znodes.find(zookeeper, ZooKeeperVolumeCatalog.mapPath(volume.lineage()));
    map.ifPresent(znode -> holders = servers(znode.getData()));
    if (volume.isClone()) {
      mark(volume.id());
    }
    boolean isLast = members.map(all -> all.others(volume).isEmpty()).orElse(!volume.isClone());
    if (isLast) {
      if (map.isPresent()) {
        // Delete the map whatever its version, since replicas may change it all the time. A
        // server that is being added right now is treated like any server that may have orphaned
        // data.
        operations.add(zookeeper.transactionOp().delete().forPath(map.get().getPath()));
      }
      mark(volume.lineage());
    }
    Znodes.makeParent(zookeeper, DeletionMarks.MARKS);
    Znodes.commit(zookeeper, operations);
  }

  private void deleteRecord() throws Exception {
    String record = ZooKeeperVolumeCatalog.path(volume.key());
    for (String child : zookeeper.getChildren().forPath(record)) {
      operations.add(zookeeper.transactionOp().delete().forPath(record + "/" + child));
    }
    operations.add(
        zookeeper.transactionOp().delete().withVersion(volume.version()).forPath(record));
  }

  private void deleteSchedules() throws Exception {
    String path = ZooKeeperVolumeCatalog.SCHEDULES + "/" + volume.id();
    if (zookeeper.checkExists().forPath(path) != null) {
      operations.add(zookeeper.transactionOp().delete().forPath(path));
    }
  }

  private void mark(VolumeId id) throws Exception {
    operations.add(
        zookeeper
            .transactionOp()
            .create()
            .forPath(DeletionMarks.path(id), DeletionMarks.content(holders)));
  }

  /**
   * Returns the servers that a partition map names. Empty if the map can't be read; any server may
   * have data then.
   */
  private static Set<String> servers(byte[] partitionMap) {
    Set<String> servers = new HashSet<>();
    try {
      Json.MAPPER
          .readTree(partitionMap)
          .path("servers")
          .forEach(server -> servers.add(server.asText()));
    } catch (IOException e) {
      log.warn("A deleted volume's partition map can't be read: {}", e.getMessage());
    }
    return servers;
  }
}
