package io.sandrift.volume.lineage;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Stores the labels of snapshots in ZooKeeper. Each labelled snapshot has a znode {@code
 * labels-<number>} beneath its volume's, since the lineage's znode is too small for them. Safe for
 * all threads; blocks on ZooKeeper.
 */
public final class SnapshotLabels {
  private static final int FORMAT = 1;

  private record Stored(Map<String, String> labels) {}

  private final CuratorFramework zookeeper;

  SnapshotLabels(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  /** Reads the labels of many snapshots with few requests. */
  public <S> Function<S, Labels> readAll(
      Collection<S> snapshots, Function<S, Volume> volume, Function<S, SnapshotPoint> point) {
    Function<S, String> path = snapshot -> path(volume.apply(snapshot), point.apply(snapshot));
    Map<String, Labels> found = new HashMap<>();
    Znodes.forEach(
        zookeeper,
        snapshots.stream().map(path).toList(),
        znode -> found.put(znode.getPath(), decode(znode)));
    return snapshot -> found.getOrDefault(path.apply(snapshot), Labels.NONE);
  }

  /**
   * Adds a change of a snapshot's labels to the transaction; see {@link Labels#with}.
   *
   * @param key the {@linkplain Volume#key key} of the snapshot's volume
   */
  Labels change(
      LineageTransaction transaction,
      VolumeId lineage,
      VolumeName key,
      SnapshotPoint snapshot,
      JsonNode changes)
      throws Exception {
    String path = path(key, snapshot);
    Optional<ChildData> znode = Znodes.find(zookeeper, path);
    Labels before = znode.map(SnapshotLabels::decode).orElse(Labels.NONE);
    Labels after = before.with(changes);
    if (!after.equals(before)) {
      byte[] data = Json.stored(FORMAT, new Stored(after.values()));
      transaction.add(
          znode.isEmpty()
              ? zookeeper.transactionOp().create().forPath(path, data)
              : zookeeper
                  .transactionOp()
                  .setData()
                  .withVersion(znode.get().getStat().getVersion())
                  .forPath(path, data));
      transaction.touch(lineage);
    }
    return after;
  }

  static String path(Volume volume, SnapshotPoint snapshot) {
    return path(volume.key(), snapshot);
  }

  private static String path(VolumeName key, SnapshotPoint snapshot) {
    return ZooKeeperVolumeCatalog.path(key) + "/labels-" + snapshot.number();
  }

  private static Labels decode(ChildData znode) {
    try {
      return new Labels(Json.readStored(znode.getData(), FORMAT, Stored.class).labels());
    } catch (IOException | IllegalArgumentException e) {
      throw new DamagedCatalogException(znode.getPath() + " in ZooKeeper can't be read: " + e, e);
    }
  }
}
