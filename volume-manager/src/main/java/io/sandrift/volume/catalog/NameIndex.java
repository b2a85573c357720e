package io.sandrift.volume.catalog;

import io.sandrift.load.ensemble.ZnodeTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index in ZooKeeper that finds a volume by its name or its iSCSI target, and keeps
 * both unique. Blocks on ZooKeeper.
 *
 * <p>A volume's record never moves, since reservations and open partition maps depend on its path.
 * So a name or a target that differs from the record's key has an entry that points to the record:
 *
 * <pre>
 *   /sandrift/volumes/db            the record of a volume that was renamed to db-old
 *   /sandrift/names/db-old          ─▶ db
 *   /sandrift/volumes/db~1a2b3c4d   the record of a new volume db, whose target is db.1a2b3c4d
 *   /sandrift/names/db              ─▶ db~1a2b3c4d
 *   /sandrift/names/db.1a2b3c4d:target   ─▶ db~1a2b3c4d
 * </pre>
 *
 * <p>Entries change in the same transaction as their record, and can be rebuilt from the records.
 *
 * <p>See docs/decisions/0016-a-volumes-record-never-moves.md.
 */
public final class NameIndex {
  /** The parent znode of the entries. */
  public static final String NAMES = ZnodeTree.NAMES.path();

  /** An identifier that only one volume may have at a time. */
  enum Claim {
    NAME,
    TARGET;

    VolumeName of(Volume volume) {
      return this == NAME ? volume.name() : volume.status().target();
    }

    String path(VolumeName value) {
      return NAMES + "/" + value + (this == NAME ? "" : ":target");
    }
  }

  private final CuratorFramework zookeeper;

  public NameIndex(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  /** The key of the volume that has this name; the name itself if no volume has it. */
  public VolumeName keyOf(VolumeName name) {
    return Znodes.find(zookeeper, Claim.NAME.path(name)).map(NameIndex::keyIn).orElse(name);
  }

  /** The volume that has this name or target. Takes one request, unless there is an entry. */
  Optional<Volume> holder(Claim claim, VolumeName value) {
    return recordOf(claim, value).map(ZooKeeperVolumeCatalog::decode);
  }

  Optional<ChildData> recordOf(Claim claim, VolumeName value) {
    return Znodes.read(zookeeper, List.of(claim.path(value), ZooKeeperVolumeCatalog.path(value)))
        .stream()
        .findFirst()
        .flatMap(
            znode ->
                znode.getPath().startsWith(NAMES)
                    ? Znodes.find(zookeeper, ZooKeeperVolumeCatalog.path(keyIn(znode)))
                    : Optional.of(znode))
        .filter(znode -> claim.of(ZooKeeperVolumeCatalog.decode(znode)).equals(value));
  }

  /** Chooses a free key and a free target for a new volume, whose name is free. */
  public VolumeStatus statusOfNew(VolumeId id, VolumeName name) {
    name.requireUnreserved();
    boolean isKeyFree = Znodes.find(zookeeper, ZooKeeperVolumeCatalog.path(name)).isEmpty();
    return VolumeStatus.of(isKeyFree ? name : name.reservedFor(id))
        .withTarget(freeTarget(id, name));
  }

  /** The wanted target, or a substitute if another volume has it. */
  VolumeName freeTarget(VolumeId id, VolumeName wanted) {
    return holder(Claim.TARGET, wanted).isEmpty() ? wanted : wanted.substituteFor(id);
  }

  /**
   * The operations that accompany a change of a record. They fail if another volume takes the new
   * name or target first.
   *
   * @param before null for a creation
   * @param after null for a deletion
   */
  List<CuratorOp> changeOperations(@Nullable Volume before, @Nullable Volume after)
      throws Exception {
    List<CuratorOp> operations = new ArrayList<>();
    for (Claim claim : Claim.values()) {
      if (before != null && after != null && claim.of(before).equals(claim.of(after))) {
        continue;
      }
      if (before != null && !claim.of(before).equals(before.key())) {
        operations.add(zookeeper.transactionOp().delete().forPath(claim.path(claim.of(before))));
      }
      if (after != null) {
        operations.addAll(claimOperations(claim, after));
      }
    }
    if (after != null && !operations.isEmpty()) {
      Znodes.makeParent(zookeeper, NAMES);
    }
    return operations;
  }

  private List<CuratorOp> claimOperations(Claim claim, Volume volume) throws Exception {
    VolumeName value = claim.of(volume);
    if (value.equals(volume.key())) {
      return absent(claim.path(value));
    }
    List<CuratorOp> operations = new ArrayList<>();
    operations.add(zookeeper.transactionOp().create().forPath(claim.path(value), entry(volume)));
    // The record with that key needs no entry to hold the same value.
    String path = ZooKeeperVolumeCatalog.path(value);
    Optional<Volume> other = Znodes.find(zookeeper, path).map(ZooKeeperVolumeCatalog::decode);
    if (other.isEmpty() || claim.of(other.get()).equals(value)) {
      operations.addAll(absent(path));
    } else {
      operations.add(
          zookeeper.transactionOp().check().withVersion(other.get().version()).forPath(path));
    }
    return operations;
  }

  /** ZooKeeper has no operation that checks for absence, so this creates and deletes the znode. */
  private List<CuratorOp> absent(String path) throws Exception {
    return List.of(
        zookeeper.transactionOp().create().forPath(path, new byte[0]),
        zookeeper.transactionOp().delete().forPath(path));
  }

  /**
   * Rebuilds the index for records that were merged from several copies of the catalog. Where two
   * volumes have the same name or target, the later one in the list gets a substitute. No I/O.
   *
   * @return the entries, and the records that had to change, by path
   */
  public static Map<String, byte[]> rebuilt(List<ChildData> records) {
    Map<String, byte[]> znodes = new TreeMap<>();
    Set<VolumeName> names = new HashSet<>();
    Set<VolumeName> targets = new HashSet<>();
    for (ChildData znode : records) {
      Volume found = ZooKeeperVolumeCatalog.decode(znode);
      VolumeName target = unique(found.status().target(), found.id(), targets);
      Volume volume =
          found.with(unique(found.name(), found.id(), names), found.status().withTarget(target));
      if (!volume.equals(found)) {
        try {
          znodes.put(znode.getPath(), VolumeJson.encode(volume, znode.getData()));
        } catch (IOException e) {
          throw new DamagedCatalogException(znode.getPath() + " can't be read: " + e, e);
        }
      }
      for (Claim claim : Claim.values()) {
        if (!claim.of(volume).equals(volume.key())) {
          znodes.put(claim.path(claim.of(volume)), entry(volume));
        }
      }
    }
    return znodes;
  }

  private static VolumeName unique(VolumeName wanted, VolumeId id, Set<VolumeName> taken) {
    return taken.add(wanted) ? wanted : wanted.substituteFor(id);
  }

  private static byte[] entry(Volume volume) {
    return volume.key().value().getBytes(StandardCharsets.US_ASCII);
  }

  private static VolumeName keyIn(ChildData entry) {
    return new VolumeName(new String(entry.getData(), StandardCharsets.US_ASCII));
  }
}
