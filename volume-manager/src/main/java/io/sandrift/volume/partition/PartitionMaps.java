package io.sandrift.volume.partition;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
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
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/**
 * Reads, creates and replaces the volumes' partition maps in ZooKeeper, which say which servers
 * hold each partition. Maps change only by compare-and-set. Safe to call from any thread; blocks on
 * ZooKeeper.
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
    catchUp(volume.key());
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<PartitionMap> found = find(volume.key(), volume.id());
      if (found.isPresent()) {
        return found.get();
      }
      requireExists(volume);
      PartitionMap placed = new PartitionMap(volume.id(), 0, placement.get());
      if (placed.size() != volume.partitions()) {
        throw new IllegalArgumentException(
            "placement gave " + placed.size() + " entries for " + volume);
      }
      try {
        place(volume.key(), placed);
        return placed;
      } catch (KeeperException.NodeExistsException e) {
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

  /** Writes a new map, and the pointer to it beneath the volume's znode. */
  private void place(VolumeName key, PartitionMap placed) throws Exception {
    CuratorOp pointer =
        zookeeper
            .transactionOp()
            .create()
            .forPath(path(key), PartitionMapJson.pointer(placed.volume()));
    MapZnodes.commitUnlessDeleted(
        zookeeper, placed.volume(), List.of(pointer, MapZnodes.creating(zookeeper, placed)));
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
    return read(name, map.volume())
        .filter(now -> now.map().version() == map.version())
        .flatMap(now -> write(name, now, now.next(map.entries())));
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

  private Optional<PartitionMap> write(VolumeName name, StoredMap from, StoredMap to) {
    try {
      zookeeper
          .transaction()
          .forOperations(new MapZnodes(zookeeper, name, from.map().volume()).replacing(from, to));
      return Optional.of(to.map());
    } catch (KeeperException.BadVersionException | KeeperException.NoNodeException e) {
      return Optional.empty();
    } catch (Exception e) {
      throw unavailable(name, e);
    }
  }

  /** Without a map, the pointer tells whether there should be one. */
  private Optional<StoredMap> read(VolumeName name, VolumeId lineage) {
    return get(name, ZooKeeperVolumeCatalog.mapPath(lineage))
        .map(PartitionMapJson::decode)
        .or(() -> read(name).filter(stored -> stored.map().volume().equals(lineage)));
  }

  private Optional<StoredMap> read(VolumeName name) {
    Optional<ChildData> pointer = get(name, path(name));
    if (pointer.isEmpty()) {
      return Optional.empty();
    }
    VolumeId id =
        PartitionMapJson.pointsTo(pointer.get().getData()).orElseThrow(() -> noPointer(name));
    String path = ZooKeeperVolumeCatalog.mapPath(id);
    Optional<ChildData> byId = get(name, path);
    // A deletion removes the pointer and the map at once.
    if (byId.isEmpty() && get(name, path(name)).equals(pointer)) {
      throw missing(name, id);
    }
    return byId.map(PartitionMapJson::decode);
  }

  private static CatalogException noPointer(VolumeName name) {
    return new DamagedCatalogException(
        "the partition map of volume '%s' at %s is damaged, or a server before 0.8 has just made it; upgrade such servers, and restart this one"
            .formatted(name, path(name)));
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
