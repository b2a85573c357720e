package io.sandrift.volume.lineage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.MemberRecords;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;

/**
 * Exports the metadata of a lineage (a volume with its snapshots and clones) from ZooKeeper, and
 * restores it when ZooKeeper's version is older than a saved copy. Safe for all threads; blocks,
 * and throws {@code CatalogException} when ZooKeeper doesn't answer or refuses.
 */
public final class LineageCopies {
  /** How much of a name that is already taken is kept; the remaining length is for a suffix. */
  private static final int NAME_CHARACTERS_KEPT = 50;

  private final CuratorFramework zookeeper;
  private final VolumeCatalog catalog;
  private final Function<VolumeId, List<Volume>> members;

  /**
   * @param members returns a lineage's volumes, including every change before the call
   */
  public LineageCopies(
      CuratorFramework zookeeper, VolumeCatalog catalog, Function<VolumeId, List<Volume>> members) {
    this.zookeeper = zookeeper;
    this.catalog = catalog;
    this.members = members;
  }

  /**
   * Returns a copy that includes every change before this call. It has no volumes if ZooKeeper
   * doesn't know the lineage.
   */
  public LineageCopy read(VolumeId id) {
    new LineageZnodes(zookeeper).catchUp();
    StoredLineage stored =
        Znodes.find(zookeeper, LineageMembers.path(id))
            .map(StoredLineage::decode)
            .orElseGet(() -> StoredLineage.plain(id));
    return new LineageCopy(stored, members.apply(id));
  }

  /**
   * Replaces ZooKeeper's version of a lineage by a newer copy, in one transaction, which fails
   * after a concurrent change. Then gives the volumes their newer sizes.
   *
   * @param beforeReturn called for each clone that is about to be restored
   */
  public void restore(LineageCopy present, LineageCopy newer, Consumer<Volume> beforeReturn) {
    StoredLineage wanted = newer.stored();
    Map<VolumeId, Volume> known =
        present.volumes().stream().collect(Collectors.toMap(Volume::id, volume -> volume));
    List<Volume> removed =
        present.volumes().stream()
            .filter(volume -> !wanted.names().containsKey(volume.id()))
            .toList();
    List<Volume> added =
        newer.volumes().stream()
            .filter(
                volume ->
                    wanted.names().containsKey(volume.id()) && !known.containsKey(volume.id()))
            .map(clone -> withFreeName(clone, removed))
            .toList();
    Map<VolumeId, VolumeName> names = new HashMap<>(wanted.names());
    Stream.concat(present.volumes().stream(), added.stream())
        .forEach(volume -> names.replace(volume.id(), volume.key()));
    added.forEach(beforeReturn);
    // Add no new transaction id, because another server may bring a copy that is newer
    // still.
    LineageZnodes.withZooKeeper(
        () ->
            commit(
                present,
                new StoredLineage(wanted.lineage(), names, wanted.transactions()),
                removed,
                added));
    for (Volume volume : newer.volumes()) {
      Volume old = known.get(volume.id());
      if (old != null && old.sizeBytes() < volume.sizeBytes()) {
        catalog.change(
            old.name(), JsonNodeFactory.instance.objectNode().put("sizeBytes", volume.sizeBytes()));
      }
    }
  }

  private StoredLineage commit(
      LineageCopy present, StoredLineage wanted, List<Volume> removed, List<Volume> added)
      throws Exception {
    Lineage old = present.lineage();
    Volume relative = present.volumes().get(0);
    String path = LineageMembers.path(old.id());
    List<CuratorOp> operations = new ArrayList<>();
    operations.add(
        zookeeper.transactionOp().check().forPath(ZooKeeperVolumeCatalog.mapPath(old.id())));
    if (old.version() >= 0) {
      operations.add(
          zookeeper
              .transactionOp()
              .setData()
              .withVersion(old.version())
              .forPath(path, wanted.encode()));
    } else {
      Znodes.makeParent(zookeeper, LineageMembers.LINEAGES);
      operations.add(zookeeper.transactionOp().create().forPath(path, wanted.encode()));
      if (!removed.contains(relative)) {
        operations.addAll(LineageMembers.foundingOperations(zookeeper, relative));
      }
    }
    operations.addAll(MemberRecords.exchangeOperations(zookeeper, relative, removed, added));
    Znodes.commit(zookeeper, operations);
    return wanted;
  }

  /** An unrelated volume may have had the clone's name when ZooKeeper was copied. */
  private Volume withFreeName(Volume clone, List<Volume> removed) {
    if (catalog.find(clone.name()).filter(other -> !removed.contains(other)).isEmpty()) {
      return clone;
    }
    String name = clone.name().value();
    VolumeName free =
        new VolumeName(
            name.substring(0, Math.min(name.length(), NAME_CHARACTERS_KEPT))
                + "-"
                + Integer.toHexString(clone.id().hashCode()));
    return new Volume(
        clone.id(),
        new VolumeSpec(free, clone.fixed(), clone.live()),
        clone.created(),
        0,
        clone.lineage());
  }
}
