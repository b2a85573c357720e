package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Reads which volumes belong to a lineage (a volume with its snapshots and clones), and builds the
 * ZooKeeper operations that add and remove volumes. This list is the only part of a lineage's znode
 * that the catalog understands:
 *
 * <pre>{"format":1,"volumes":[{"id":"…","name":"db"},{"id":"…"}], …}</pre>
 *
 * <p>The field {@code name} holds the volume's {@linkplain Volume#key key}, and is removed when the
 * volume is purged. Readers of the lineage then treat the volume's branch and snapshots as deleted.
 * Blocks on ZooKeeper.
 */
public final class LineageMembers {

  /** The parent znode of the lineages. A volume that never had a snapshot has no lineage znode. */
  public static final String LINEAGES = ZnodeTree.LINEAGES.path();

  /** The format of a lineage's znode that this version writes, and the newest that it reads. */
  public static final int FORMAT = 1;

  private final CuratorFramework zookeeper;
  private final ChildData znode;
  private final JsonNode record;

  private LineageMembers(CuratorFramework zookeeper, ChildData znode) {
    this.zookeeper = zookeeper;
    this.znode = znode;
    this.record = parse(znode);
  }

  static Optional<LineageMembers> of(CuratorFramework zookeeper, Volume volume) {
    return Znodes.find(zookeeper, path(volume.lineage()))
        .map(znode -> new LineageMembers(zookeeper, znode));
  }

  public static String path(VolumeId lineage) {
    return LINEAGES + "/" + lineage;
  }

  /**
   * @throws CatalogException if the znode is not a valid lineage, or has a newer format
   */
  public static JsonNode parse(ChildData znode) {
    try {
      JsonNode record = Json.MAPPER.readTree(znode.getData());
      int format = record.required("format").asInt();
      if (format > FORMAT) {
        throw new DamagedCatalogException(
            "a lineage has format "
                + format
                + ", this version reads up to "
                + FORMAT
                + "; run the version that wrote it, or a newer one");
      }
      record.required("volumes");
      return record;
    } catch (IOException | IllegalArgumentException e) {
      throw new DamagedCatalogException(znode.getPath() + " in ZooKeeper can't be read: " + e, e);
    }
  }

  /**
   * Returns the operations that accompany the creation of a lineage's znode. They change the
   * volume's record, so that a concurrent deletion that has seen no lineage fails.
   */
  public static List<CuratorOp> foundingOperations(CuratorFramework zookeeper, Volume first)
      throws Exception {
    Znodes.makeParent(zookeeper, LINEAGES);
    String path = ZooKeeperVolumeCatalog.path(first.key());
    byte[] record = VolumeJson.encodeInLineage(first, zookeeper.getData().forPath(path));
    return List.of(
        // A later volume of the same name may have a record with the same version, but then
        // this map no longer exists.
        zookeeper.transactionOp().check().forPath(ZooKeeperVolumeCatalog.mapPath(first.id())),
        zookeeper.transactionOp().setData().withVersion(first.version()).forPath(path, record));
  }

  /**
   * Returns the operations that accompany a clone's new branch. They create the clone's record, and
   * copy its parent's pointer to the partition map.
   */
  public static List<CuratorOp> joinOperations(
      CuratorFramework zookeeper, Volume clone, Volume parent) throws Exception {
    String path = ZooKeeperVolumeCatalog.path(clone.key());
    String parentPath = ZooKeeperVolumeCatalog.path(parent.key());
    String pointer = "/" + ZooKeeperVolumeCatalog.PARTITIONS;
    List<CuratorOp> operations = new NameIndex(zookeeper).changeOperations(null, clone);
    operations.add(
        zookeeper.transactionOp().check().withVersion(parent.version()).forPath(parentPath));
    operations.add(zookeeper.transactionOp().create().forPath(path, VolumeJson.encode(clone)));
    operations.add(
        zookeeper
            .transactionOp()
            .create()
            .forPath(path + pointer, zookeeper.getData().forPath(parentPath + pointer)));
    return operations;
  }

  List<VolumeName> others(Volume volume) {
    return record.path("volumes").findValuesAsText("name").stream()
        .map(VolumeName::new)
        .filter(name -> !name.equals(volume.key()))
        .toList();
  }

  /** Removes a volume from the lineage. Removing the last volume deletes the lineage's znode. */
  CuratorOp leaveOperation(Volume volume) throws Exception {
    if (others(volume).isEmpty()) {
      return zookeeper.transactionOp().delete().withVersion(version()).forPath(znode.getPath());
    }
    JsonNode changed = record.deepCopy();
    for (JsonNode member : changed.path("volumes")) {
      if (member.path("id").asText().equals(volume.id().toString())) {
        ((ObjectNode) member).remove("name");
      }
    }
    return zookeeper
        .transactionOp()
        .setData()
        .withVersion(version())
        .forPath(znode.getPath(), Json.MAPPER.writeValueAsBytes(changed));
  }

  /**
   * Copies a volume's replicas, min-in-sync, disk class and compression to the lineage's other
   * volumes, since all share their partitions.
   *
   * @param withCompression only if that has changed: a clone that 0.7 has made always begins with
   *     off
   */
  List<CuratorOp> copyReplicationSettings(Volume volume, boolean withCompression) throws Exception {
    ObjectNode shared =
        volume
            .spec()
            .requested()
            .asChanges(volume.live().replicas(), volume.live().minInSync())
            .put("diskClass", volume.live().diskClass());
    if (withCompression) {
      shared.put(CompressionMode.FIELD, volume.live().compression());
    }
    List<CuratorOp> operations = new ArrayList<>();
    operations.add(
        zookeeper.transactionOp().check().withVersion(version()).forPath(znode.getPath()));
    List<String> paths = others(volume).stream().map(ZooKeeperVolumeCatalog::path).toList();
    for (ChildData found : Znodes.read(zookeeper, paths)) {
      Volume other = VolumeJson.decode(found.getData(), found.getStat().getVersion());
      operations.add(
          zookeeper
              .transactionOp()
              .setData()
              .withVersion(other.version())
              .forPath(found.getPath(), VolumeJson.encode(other.changed(shared), found.getData())));
    }
    return operations;
  }

  private int version() {
    return znode.getStat().getVersion();
  }
}
