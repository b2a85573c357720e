package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.zookeeper.KeeperException;

/**
 * One attempt to change the snapshot trees of several lineages (each a volume with its snapshots
 * and clones) atomically in ZooKeeper. It collects the changes, and commits them by
 * compare-and-set. Used by one thread; blocks on ZooKeeper.
 */
final class LineageTransaction {

  private final CuratorFramework zookeeper;
  private final long id = UUID.randomUUID().getLeastSignificantBits();
  private final Map<VolumeId, StoredLineage> read = new HashMap<>();
  private final Map<VolumeId, Lineage> changed = new LinkedHashMap<>();
  private final Set<Volume> newMembers = new HashSet<>();
  private final List<CuratorOp> operations = new ArrayList<>();
  private boolean commitsAlways;

  LineageTransaction(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  /** Returns the lineage with this transaction's changes so far. */
  Lineage get(VolumeId lineage) {
    return changed.getOrDefault(lineage, stored(lineage).lineage());
  }

  /** Returns the lineage with the version that it will have. */
  Lineage put(Lineage lineage) {
    if (!lineage.equals(stored(lineage.id()).lineage())) {
      raise(lineage);
    }
    return get(lineage.id());
  }

  /** Writes a lineage even if it hasn't changed, so that concurrent changes of it conflict. */
  void touch(VolumeId lineage) {
    raise(get(lineage));
  }

  private void raise(Lineage lineage) {
    changed.put(
        lineage.id(),
        new Lineage(
            lineage.id(),
            stored(lineage.id()).lineage().version() + 1,
            lineage.number(),
            lineage.made(),
            lineage.branches(),
            lineage.points()));
  }

  /** Adds an operation, which is carried out only if some lineage changes. */
  void add(CuratorOp operation) {
    operations.add(operation);
  }

  /** Adds an operation, and has the transaction committed even if no lineage changes. */
  void addAlways(CuratorOp operation) {
    add(operation);
    commitsAlways = true;
  }

  /** Makes the commit fail if a lineage has changed since it was read. It isn't written. */
  void requireUnchanged(VolumeId lineage) throws Exception {
    int version = stored(lineage).lineage().version();
    add(
        zookeeper
            .transactionOp()
            .check()
            .withVersion(version)
            .forPath(LineageMembers.path(lineage)));
  }

  /** The {@linkplain Volume#key key} of a volume that was in the lineage when it was read. */
  VolumeName keyOf(VolumeId lineage, VolumeId volume) {
    return Objects.requireNonNull(stored(lineage).names().get(volume));
  }

  List<Lineage> changed() {
    return List.copyOf(changed.values());
  }

  void addFirst(Volume first) throws Exception {
    if (newMembers.add(first)) {
      operations.addAll(LineageMembers.foundingOperations(zookeeper, first));
    }
  }

  void addClone(Volume clone, Volume parent) throws Exception {
    newMembers.add(clone);
    operations.addAll(LineageMembers.joinOperations(zookeeper, clone, parent));
  }

  /** Deletes a znode, if there is one. */
  void remove(String path) throws Exception {
    if (zookeeper.checkExists().forPath(path) != null) {
      operations.add(zookeeper.transactionOp().delete().forPath(path));
    }
  }

  /** Returns false if another change came first. */
  boolean commit() throws Exception {
    if (changed.isEmpty() && !commitsAlways) {
      return true;
    }
    for (Lineage lineage : changed.values()) {
      operations.add(write(lineage));
    }
    try {
      Znodes.commit(zookeeper, operations);
      return true;
    } catch (KeeperException.BadVersionException
        | KeeperException.NodeExistsException
        | KeeperException.NoNodeException e) {
      // Curator resends a transaction whose answer was lost, and the repeat then conflicts
      // with the original.
      return changed.keySet().stream()
          .anyMatch(lineage -> load(lineage).transactions().contains(id));
    } catch (IllegalArgumentException e) {
      throw LineageException.tooLarge(e);
    }
  }

  private CuratorOp write(Lineage lineage) throws Exception {
    String path = LineageMembers.path(lineage.id());
    byte[] data = stored(lineage.id()).next(lineage, newMembers, id).encode();
    return lineage.version() == 0
        ? zookeeper.transactionOp().create().forPath(path, data)
        : zookeeper
            .transactionOp()
            .setData()
            .withVersion(lineage.version() - 1)
            .forPath(path, data);
  }

  private StoredLineage stored(VolumeId lineage) {
    return read.computeIfAbsent(lineage, this::load);
  }

  private StoredLineage load(VolumeId lineage) {
    return Znodes.find(zookeeper, LineageMembers.path(lineage))
        .map(StoredLineage::decode)
        .orElseGet(() -> StoredLineage.plain(lineage));
  }
}
