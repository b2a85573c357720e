package io.sandrift.volume.lineage;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Stores the decisions to finish cuts that are too large for one transaction, each in a znode
 * beneath {@code /sandrift/cuts}. Once a decision exists, the cut's snapshots become ready one
 * lineage after the other, and any server may continue that. So all of them become ready, or none.
 * Safe for all threads; blocks on ZooKeeper.
 *
 * <p>A decision and the abandoning of a snapshot exclude each other. The decision checks the
 * versions of its lineages, and raises the version of {@code cuts}, which the abandoning checks.
 */
final class CutDecisions {
  private static final String ROOT = ZnodeTree.CUTS.path();
  private static final int FORMAT = 1;

  /**
   * @param points the numbers of the cut's snapshots, by the id of their lineage
   * @param labels those that all of the snapshots get
   */
  record Decision(String id, Map<String, List<Long>> points, Map<String, String> labels) {
    static Decision of(PendingSnapshots taking, Labels labels) {
      Map<String, List<Long>> points = new TreeMap<>();
      for (Lineage lineage : taking.lineages()) {
        points.put(
            lineage.id().toString(),
            lineage.beingTaken().stream().map(SnapshotPoint::number).toList());
      }
      return new Decision(UUID.randomUUID().toString(), points, labels.values());
    }

    List<VolumeId> lineages() {
      return points.keySet().stream().map(VolumeId::parse).toList();
    }

    boolean includes(VolumeId lineage, SnapshotPoint point) {
      return points.getOrDefault(lineage.toString(), List.of()).contains(point.number());
    }
  }

  private final CuratorFramework zookeeper;

  CutDecisions(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  List<Decision> all() {
    List<String> paths =
        Znodes.children(zookeeper, ROOT).stream().map(id -> ROOT + "/" + id).toList();
    return Znodes.read(zookeeper, paths).stream().map(CutDecisions::decode).toList();
  }

  boolean contains(Decision decision) {
    return Znodes.find(zookeeper, path(decision)).isPresent();
  }

  /** The operations that store a decision. The caller adds the checks of its lineages. */
  List<CuratorOp> creating(Decision decision) throws Exception {
    Znodes.makeParent(zookeeper, ROOT);
    return List.of(
        zookeeper.transactionOp().create().forPath(path(decision), Json.stored(FORMAT, decision)),
        zookeeper.transactionOp().setData().forPath(ROOT, new byte[0]));
  }

  /**
   * Returns all decisions, and makes the transaction fail if another is added before its commit.
   */
  List<Decision> freeze(LineageTransaction transaction) throws Exception {
    Znodes.makeParent(zookeeper, ROOT);
    int version = zookeeper.checkExists().forPath(ROOT).getVersion();
    transaction.add(zookeeper.transactionOp().check().withVersion(version).forPath(ROOT));
    return all();
  }

  void remove(Decision decision) {
    LineageZnodes.withZooKeeper(() -> zookeeper.delete().quietly().forPath(path(decision)));
  }

  private static String path(Decision decision) {
    return ROOT + "/" + decision.id();
  }

  private static Decision decode(ChildData znode) {
    try {
      return Json.readStored(znode.getData(), FORMAT, Decision.class);
    } catch (IOException | IllegalArgumentException e) {
      throw new DamagedCatalogException(znode.getPath() + " in ZooKeeper can't be read: " + e, e);
    }
  }
}
