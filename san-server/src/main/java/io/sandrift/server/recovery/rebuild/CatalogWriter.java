package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CatalogPaths;
import io.sandrift.server.recovery.CheckedServers;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.server.recovery.ServerCounter;
import io.sandrift.server.recovery.ZnodeTrees;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;

/**
 * Replaces the catalog in ZooKeeper with that of a {@link RecoveryPlan}, in several transactions.
 * Only the last one increments the generation and ends the servers' wait, so an interrupted run can
 * be repeated. Used once; blocks.
 */
final class CatalogWriter {
  private static final int OPERATIONS_AT_ONCE = 500;
  private static final int BYTES_AT_ONCE = 256 << 10;

  private final CuratorFramework zookeeper;
  private final String lock;
  private final List<CuratorOp> operations = new ArrayList<>();
  private int bytes;

  /**
   * @param lock a znode without which no transaction succeeds
   */
  CatalogWriter(CuratorFramework zookeeper, String lock) {
    this.zookeeper = zookeeper;
    this.lock = lock;
  }

  void write(RecoveryPlan plan) throws Exception {
    Znodes.makeParent(zookeeper, CatalogPaths.COUNTERS);
    // First the data directories' ids: by them a restarted server knows a half-written catalog as
    // its own.
    for (SavedZnode znode : plan.znodes()) {
      if (znode.path().startsWith(DeletionMarks.SERVERS)) {
        createOrSet(znode.path(), znode.data());
        commit();
      }
    }
    deleteOldCatalog();
    Set<String> created = new HashSet<>();
    for (SavedZnode znode : plan.znodes()) {
      if (!znode.path().startsWith(DeletionMarks.SERVERS)) {
        create(znode.path(), znode.data(), created);
      }
    }
    commit();

    for (Map.Entry<ServerId, Long> counter : plan.counters().entrySet()) {
      createOrSet(ServerCounter.path(counter.getKey()), ServerCounter.encode(counter.getValue()));
    }
    // Count all servers as checked: none can have a newer catalog than this one, not even one that
    // was declared lost.
    createOrSet(
        CatalogPaths.CHECKED,
        CheckedServers.encode(plan.counters().keySet(), ZnodeTrees.session(zookeeper)));
    createOrSet(CatalogPaths.IDENTITY, plan.identity().encode());
    operations.add(zookeeper.transactionOp().delete().forPath(CatalogPaths.OUTDATED));
    commit();
  }

  private void deleteOldCatalog() throws Exception {
    List<String> paths = new ArrayList<>();
    List<String> level =
        Stream.concat(CatalogPaths.SAVED.stream(), CatalogPaths.DROPPED.stream())
            .filter(root -> !root.equals(DeletionMarks.SERVERS))
            .toList();
    while (!level.isEmpty()) {
      List<ChildData> found = Znodes.read(zookeeper, level);
      found.forEach(znode -> paths.add(znode.getPath()));
      level = ZnodeTrees.children(zookeeper, found);
    }
    Collections.reverse(paths);
    for (String path : paths) {
      add(zookeeper.transactionOp().delete().forPath(path), 0);
    }
    commit();
  }

  private void create(String path, byte[] data, Set<String> created) throws Exception {
    if (created.add(path)) {
      String parent = ZKPaths.getPathAndNode(path).getPath();
      if (!parent.equals(Ensemble.ROOT)) {
        create(parent, new byte[0], created);
      }
      add(zookeeper.transactionOp().create().forPath(path, data), data.length);
    }
  }

  private void createOrSet(String path, byte[] data) throws Exception {
    operations.add(
        zookeeper.checkExists().forPath(path) == null
            ? zookeeper.transactionOp().create().forPath(path, data)
            : zookeeper.transactionOp().setData().forPath(path, data));
  }

  private void add(CuratorOp operation, int dataBytes) throws Exception {
    if (operations.size() == OPERATIONS_AT_ONCE || bytes + dataBytes > BYTES_AT_ONCE) {
      commit();
    }
    operations.add(operation);
    bytes += dataBytes;
  }

  private void commit() throws Exception {
    operations.add(zookeeper.transactionOp().check().forPath(lock));
    zookeeper.transaction().forOperations(operations);
    operations.clear();
    bytes = 0;
  }
}
