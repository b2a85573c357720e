package io.sandrift.volume.partition;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.NameIndex;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/**
 * Reads, creates and replaces the volumes' partition maps in ZooKeeper, which say which servers
 * hold each partition. A map is either in its old location beneath the volume's znode, or in a
 * znode of its own that is named by id; see the package's documentation. Maps change only by
 * compare-and-set. Safe to call from any thread; blocks on ZooKeeper.
 */
public final class PartitionMaps {

  /**
   * How often the creation of a map is retried when other servers create or delete it concurrently.
   */
  private static final int ATTEMPTS = 20;

  private static final int RESIGN_ATTEMPTS = 20;
  private static final long CATCH_UP_TIMEOUT_SECONDS = 10;

  private final CuratorFramework zookeeper;
  private final MapReadThrottle pace = new MapReadThrottle();

  public PartitionMaps(CuratorFramework zookeeper) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
  }

  /**
   * Returns the volume's map with every change before this call, whichever member of the ensemble
   * answers. A restarted server must not believe that it still has partitions that it has given
   * away. A newly created volume without a map gets the map that {@code placement} chooses. When
   * several servers place a volume at once, the first wins and all return its map.
   *
   * @param placement the first entry of each partition, as many as the volume has partitions
   * @throws CatalogException if ZooKeeper doesn't answer, or the volume doesn't exist any more
   */
  public PartitionMap findOrPlace(LineageSpec volume, Supplier<List<PartitionState>> placement) {
    String path = path(volume.key());
    catchUp(volume.key());
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<StoredMap> stored = read(volume.key());
      if (stored.filter(StoredMap::isById).isEmpty()) {
        makeParents(volume.key(), volume.id());
      }
      Optional<PartitionMap> found = stored.map(StoredMap::map);
      if (found.isPresent() && found.get().volume().equals(volume.id())) {
        return found.get();
      }
      Optional<StoredMap> shared = readShared(volume.key(), volume.id());
      if (shared.isPresent()) {
        return shared.get().map();
      }
      requireExists(volume);
      int version = found.isPresent() ? found.get().version() + 1 : 0;
      PartitionMap placed = new PartitionMap(volume.id(), version, placement.get());
      if (placed.size() != volume.partitions()) {
        throw new IllegalArgumentException(
            "placement gave " + placed.size() + " entries for " + volume);
      }
      try {
        place(path, placed, found);
        return placed;
      } catch (KeeperException.NodeExistsException | KeeperException.BadVersionException e) {
        // Either another server was quicker, and the next attempt finds its map; or the volume
        // is being deleted, and the next attempt finds its record gone.
      } catch (KeeperException.NoNodeException e) {
        throw new CatalogRefusedException(
            "volume '" + volume.name() + "' doesn't exist any more", e);
      } catch (Exception e) {
        throw unavailable(volume.name(), e);
      }
    }
    throw new UnavailableException(
        "the partition map of volume '" + volume.name() + "' changes all the time; repeat");
  }

  /**
   * Writes a new map into a znode of its own, and the pointer to it beneath the volume's name.
   * Servers of every version write that second znode when they place a volume, so only one wins.
   *
   * @param found a map that an earlier volume of the same name left in this place
   */
  private void place(String path, PartitionMap placed, Optional<PartitionMap> found)
      throws Exception {
    byte[] pointer = PartitionMapJson.pointer(placed.volume());
    CuratorOp writePointer =
        found.isPresent()
            ? zookeeper
                .transactionOp()
                .setData()
                .withVersion(found.get().version())
                .forPath(path, pointer)
            : zookeeper.transactionOp().create().forPath(path, pointer);
    CuratorOp createMap =
        zookeeper
            .transactionOp()
            .create()
            .forPath(
                ZooKeeperVolumeCatalog.mapPath(placed.volume()),
                PartitionMapJson.encode(StoredMap.byId(placed)));
    zookeeper
        .transaction()
        .forOperations(
            MapZnodes.unlessDeleted(zookeeper, placed.volume(), writePointer, createMap));
  }

  /**
   * Creates the parent znodes that transactions on a map beneath a name need, and can't create
   * themselves.
   */
  private void makeParents(VolumeName name, VolumeId id) {
    try {
      for (String path :
          List.of(ZooKeeperVolumeCatalog.deletedPath(id), ZooKeeperVolumeCatalog.mapPath(id))) {
        Znodes.makeParent(zookeeper, ZKPaths.getPathAndNode(path).getPath());
      }
    } catch (Exception e) {
      throw unavailable(name, e);
    }
  }

  /** Syncs with the ensemble, so that the next read sees its current state. */
  private void catchUp(VolumeName name) {
    try {
      QuorumSync.send(zookeeper).get(CATCH_UP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw unavailable(name, e);
    }
  }

  /**
   * Checks that the volume exists by reading its record, because the mark of a deletion may be gone
   * already.
   */
  private void requireExists(LineageSpec volume) {
    try {
      if (!ZooKeeperVolumeCatalog.has(zookeeper, volume.key(), volume.id())) {
        throw new CatalogRefusedException("volume '" + volume.name() + "' doesn't exist any more");
      }
    } catch (Exception e) {
      throw unavailable(volume.name(), e);
    }
  }

  /** The map of the volume of that name. */
  public Optional<PartitionMap> find(VolumeName name) {
    return read(name).map(StoredMap::map);
  }

  /**
   * Returns the map of a lineage, and never that of another volume of the same name.
   *
   * @param name of a volume that is or was in the lineage
   */
  public Optional<PartitionMap> find(VolumeName name, VolumeId lineage) {
    return read(name, lineage).map(StoredMap::map);
  }

  /**
   * Reads the volumes' maps in few requests, and returns them by each volume's own id. Volumes
   * without a map are left out.
   *
   * @throws CatalogException if ZooKeeper doesn't answer, or a map can't be read
   */
  public Map<VolumeId, PartitionMap> findAll(Collection<Volume> volumes) {
    Map<VolumeId, PackedMap> found =
        new BulkMapReader(
                zookeeper,
                (path, failure) -> {
                  throw failure;
                })
            .read(volumes);
    Map<VolumeId, PartitionMap> byVolume = new HashMap<>();
    for (Volume volume : volumes) {
      PackedMap map = found.get(volume.lineage());
      if (map != null) {
        byVolume.put(volume.id(), map.unpack());
      }
    }
    return byVolume;
  }

  /**
   * Creates a follower, not yet started. All followers created here share one pace, so a server
   * creates all of its followers with one {@code PartitionMaps}.
   */
  public PartitionMapFollower follower(
      VolumeName name, PartitionMap known, Consumer<PartitionMap> onNewer) {
    return new PartitionMapFollower(zookeeper, name, known, onNewer, pace);
  }

  /**
   * Replaces the map if it still has the version that {@code map} was derived from.
   *
   * @return the map with its new version; empty if another change came first
   */
  public Optional<PartitionMap> replace(VolumeName name, PartitionMap map) {
    // Try twice: the migration may make the first try fail, but it doesn't change the map,
    // and happens only once.
    return replaceOnce(name, map).or(() -> replaceOnce(name, map));
  }

  /**
   * Removes a server from the replica lists of the given partitions, wherever it isn't in sync.
   * Their primaries then place replacement replicas at once.
   *
   * @param partitions the entries on which the caller based its safety check; an entry that has
   *     changed since is left alone
   */
  public void resign(LineageSpec volume, ServerId server, Map<Integer, PartitionState> partitions) {
    for (int attempt = 0; attempt < RESIGN_ATTEMPTS; attempt++) {
      PartitionMap map = find(volume.key(), volume.id()).orElse(null);
      if (map == null) {
        return;
      }
      List<PartitionState> entries = new ArrayList<>(map.entries());
      partitions.forEach(
          (number, judged) -> {
            if (entries.get(number).equals(judged)) {
              entries.set(number, judged.resignedBy(server));
            }
          });
      if (entries.equals(map.entries())
          || replace(volume.key(), new PartitionMap(map.volume(), map.version(), entries))
              .isPresent()) {
        return;
      }
    }
    throw new UnavailableException(
        "the partition map of volume '" + volume.name() + "' changes all the time");
  }

  private Optional<PartitionMap> replaceOnce(VolumeName name, PartitionMap map) {
    return read(name, map.volume())
        .filter(now -> now.map().version() == map.version())
        .flatMap(now -> write(name, now, now.next(map.entries())));
  }

  /**
   * Moves the map into a znode of its own, unless it has one or a concurrent change comes first.
   */
  void migrate(VolumeName name) {
    read(name).filter(now -> !now.isById()).ifPresent(now -> write(name, now, now.migrated()));
  }

  private Optional<PartitionMap> write(VolumeName name, StoredMap from, StoredMap to) {
    VolumeId id = from.map().volume();
    if (to.isById() && !from.isById()) {
      makeParents(name, id);
    }
    try {
      zookeeper
          .transaction()
          .forOperations(
              new MapZnodes(zookeeper, from.isById() ? name : keyOf(name, id), id)
                  .transaction(from, to));
      return Optional.of(to.map());
    } catch (KeeperException.BadVersionException
        | KeeperException.NoNodeException
        | KeeperException.NodeExistsException e) {
      return Optional.empty();
    } catch (Exception e) {
      throw unavailable(name, e);
    }
  }

  private VolumeName keyOf(VolumeName name, VolumeId id) throws Exception {
    return ZooKeeperVolumeCatalog.has(zookeeper, name, id)
        ? name
        : new NameIndex(zookeeper).keyOf(name);
  }

  private Optional<StoredMap> read(VolumeName name, VolumeId lineage) {
    return read(name)
        .filter(stored -> stored.map().volume().equals(lineage))
        .or(() -> readShared(name, lineage))
        .or(() -> readByKey(name, lineage));
  }

  /** The map of a volume whose name isn't its key, or has changed since the caller learned it. */
  private Optional<StoredMap> readByKey(VolumeName name, VolumeId lineage) {
    return read(new NameIndex(zookeeper).keyOf(name))
        .filter(stored -> stored.map().volume().equals(lineage))
        .or(
            () ->
                get(name, ZooKeeperVolumeCatalog.mapPath(lineage))
                    .filter(map -> get(name, ZooKeeperVolumeCatalog.deletedPath(lineage)).isEmpty())
                    .map(PartitionMapJson::decode));
  }

  /** The map of a lineage that has outlived the volume of that name. */
  private Optional<StoredMap> readShared(VolumeName name, VolumeId lineage) {
    return get(name, LineageMembers.path(lineage))
        .flatMap(lives -> get(name, ZooKeeperVolumeCatalog.mapPath(lineage)))
        .map(PartitionMapJson::decode);
  }

  private Optional<StoredMap> read(VolumeName name) {
    Optional<ChildData> beneathName = get(name, path(name));
    Optional<VolumeId> id = beneathName.map(ChildData::getData).flatMap(PartitionMapJson::pointsTo);
    if (id.isEmpty()) {
      return beneathName.map(PartitionMapJson::decode);
    }
    String path = ZooKeeperVolumeCatalog.mapPath(id.get());
    Optional<ChildData> byId = get(name, path);
    // A deletion removes the pointer and the map at once.
    if (byId.isEmpty() && get(name, path(name)).equals(beneathName)) {
      throw missing(name, id.get());
    }
    return byId.map(PartitionMapJson::decode);
  }

  private static CatalogException missing(VolumeName name, VolumeId lineage) {
    return new DamagedCatalogException(
        "the partition map of volume '"
            + name
            + "' is missing at "
            + ZooKeeperVolumeCatalog.mapPath(lineage)
            + "; restore ZooKeeper's data, or delete the volume");
  }

  private Optional<ChildData> get(VolumeName name, String path) {
    Stat stat = new Stat();
    try {
      byte[] data = zookeeper.getData().storingStatIn(stat).forPath(path);
      return Optional.of(new ChildData(path, stat, data));
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    } catch (Exception e) {
      throw unavailable(name, e);
    }
  }

  static String path(VolumeName name) {
    return ZooKeeperVolumeCatalog.path(name) + "/" + ZooKeeperVolumeCatalog.PARTITIONS;
  }

  static CatalogException unavailable(VolumeName name, Throwable cause) {
    if (cause instanceof CatalogException explained) {
      return explained;
    }
    ZnodeRequests.keepInterrupt(cause);
    return new UnavailableException(
        "could not reach the partition map of volume '"
            + name
            + "' ("
            + cause
            + "); "
            + ZnodeRequests.advice(),
        cause);
  }
}
