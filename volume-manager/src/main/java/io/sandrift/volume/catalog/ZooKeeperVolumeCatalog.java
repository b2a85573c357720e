package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.catalog.VolumeCatalog.Creation;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the volume catalog in ZooKeeper: a znode {@code /sandrift/volumes/<key>} for each volume,
 * changed only by compare-and-set on its version. A volume is deleted together with its partition
 * map and its persistent reservations, in one transaction. That transaction leaves a deletion mark
 * for the servers that have the volume's data; see {@link DeletionMarks}.
 */
public final class ZooKeeperVolumeCatalog implements TransactionalCatalog, AutoCloseable {

  /** The parent znode of the volumes. */
  public static final String VOLUMES = ZnodeTree.VOLUMES.path();

  /** The name of the znode beneath a volume's that holds its partition map, or points to it. */
  public static final String PARTITIONS = "partitions";

  /** The parent znode of partition maps that have znodes of their own. */
  public static final String MAPS = ZnodeTree.MAPS.path();

  /** The parent znode of the snapshot schedules, which are named by their volumes' ids. */
  public static final String SCHEDULES = ZnodeTree.SCHEDULES.path();

  /** Retry limit for a change that conflicts with a concurrent one. */
  private static final Logger log = LoggerFactory.getLogger(ZooKeeperVolumeCatalog.class);

  private final CuratorFramework zookeeper;
  private final InstantSource clock;
  private final NameIndex index;
  private final Supplier<VolumeId> newIds;
  private final Map<VolumeListener, CuratorCache> watches = new ConcurrentHashMap<>();

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   */
  public ZooKeeperVolumeCatalog(CuratorFramework zookeeper, InstantSource clock) {
    this(zookeeper, clock, VolumeId::random);
  }

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   * @param newIds gives each new volume its id
   */
  public ZooKeeperVolumeCatalog(
      CuratorFramework zookeeper, InstantSource clock, Supplier<VolumeId> newIds) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
    this.clock = Objects.requireNonNull(clock);
    this.newIds = Objects.requireNonNull(newIds);
    this.index = new NameIndex(zookeeper);
  }

  /** The znode of the volume with this {@linkplain Volume#key key}. */
  public static String path(VolumeName key) {
    return VOLUMES + "/" + key;
  }

  /**
   * The znode with a logical unit's reservations and mode parameters.
   *
   * @param point the number of one of the volume's snapshots; 0 for the volume itself
   */
  public static String unitPath(VolumeName key, long point) {
    return path(key) + (point == 0 ? "/unit" : "/unit-" + point);
  }

  /** The znode of a partition map, once it has one of its own. */
  public static String mapPath(VolumeId id) {
    return MAPS + "/" + id;
  }

  @Override
  public Creation create(VolumeSpec spec, CompanionZnodes records) {
    VolumeId id = newIds.get();
    spec.name().requireUnreserved();
    return Znodes.retrying(
        "create volume '" + spec.name() + "'",
        () -> {
          Optional<Volume> found = read(spec.name());
          if (found.isPresent()) {
            return new Creation(found.get(), found.get().id().equals(id));
          }
          List<CuratorOp> operations = new ArrayList<>(records.creating(id));
          Volume volume = creating(spec, id, "", null, operations);
          Znodes.commit(zookeeper, operations);
          return new Creation(volume, true);
        });
  }

  /**
   * Adds the operations that create a volume with a lineage of its own; see {@link VolumeStatus}.
   */
  public Volume creating(
      VolumeSpec spec,
      VolumeId id,
      String origin,
      @Nullable PendingCopy copy,
      List<CuratorOp> operations)
      throws Exception {
    VolumeStatus status = index.statusOfNew(id, spec.name()).withOrigin(origin).withCopy(copy);
    Volume volume =
        new Volume(id, spec, clock.instant().truncatedTo(ChronoUnit.MILLIS), 0, id, status);
    Znodes.makeParent(zookeeper, VOLUMES);
    operations.addAll(index.changeOperations(null, volume));
    operations.add(
        zookeeper.transactionOp().create().forPath(path(volume.key()), VolumeJson.encode(volume)));
    return volume;
  }

  @Override
  public Optional<Volume> findByTarget(VolumeName target) {
    return index.holder(NameIndex.Claim.TARGET, target);
  }

  @Override
  public Optional<Volume> findByKey(VolumeName key) {
    return Znodes.find(zookeeper, path(key)).map(ZooKeeperVolumeCatalog::decode);
  }

  @Override
  public Optional<Volume> find(VolumeName name) {
    return Znodes.retrying("read volume '" + name + "'", () -> read(name));
  }

  @Override
  public List<Volume> list() {
    return Znodes.retrying(
        "list the volumes",
        () -> {
          List<String> paths = children().stream().map(name -> path(new VolumeName(name))).toList();
          return Znodes.read(zookeeper, paths).stream()
              .map(ZooKeeperVolumeCatalog::decode)
              .sorted(Comparator.comparing(Volume::name))
              .toList();
        });
  }

  @Override
  public Set<VolumeName> keys() {
    return Znodes.retrying(
        "list the volumes",
        () -> children().stream().map(VolumeName::new).collect(Collectors.toUnmodifiableSet()));
  }

  @Override
  public long listVersion() {
    return Znodes.retrying(
        "look at the list of volumes",
        () -> {
          Stat stat = zookeeper.checkExists().forPath(VOLUMES);
          return stat == null ? 0 : stat.getPzxid();
        });
  }

  private List<String> children() throws Exception {
    try {
      return zookeeper.getChildren().forPath(VOLUMES);
    } catch (KeeperException.NoNodeException e) {
      return List.of();
    }
  }

  @Override
  public Optional<Volume> change(VolumeName name, JsonNode changes) {
    return change(name, any -> true, changes);
  }

  @Override
  public Optional<Volume> change(Volume seen, JsonNode changes) {
    return change(seen.name(), now -> now.id().equals(seen.id()), changes);
  }

  private Optional<Volume> change(VolumeName name, Predicate<Volume> isMeant, JsonNode changes) {
    return Znodes.retrying(
        "change volume '" + name + "'",
        () -> {
          Optional<ChildData> znode = index.recordOf(NameIndex.Claim.NAME, name);
          if (znode.isEmpty()) {
            return Optional.empty();
          }
          Volume now = decode(znode.get());
          if (!isMeant.test(now)) {
            return Optional.empty();
          }
          Volume changed = now.changed(changes);
          if (changed.equals(now)) {
            return Optional.of(now);
          }
          List<CuratorOp> operations = new ArrayList<>();
          operations.add(
              zookeeper
                  .transactionOp()
                  .setData()
                  .withVersion(now.version())
                  .forPath(path(now.key()), VolumeJson.encode(changed, znode.get().getData())));
          operations.addAll(changesOfRelatives(now, changed));
          Znodes.commit(
              zookeeper,
              operations,
              "a volume's replicas, min-in-sync, disk class and compression change together with those of its linked clones, so remove labels from these, or delete some and purge them from the trash");
          return Optional.of(changed.written());
        });
  }

  @Override
  public Optional<Volume> changeIfUnchanged(Volume seen, JsonNode changes) {
    return change(seen.name(), seen::equals, changes);
  }

  private List<CuratorOp> changesOfRelatives(Volume before, Volume after) throws Exception {
    boolean changesCompression = !before.live().compression().equals(after.live().compression());
    if (before.live().replicas() == after.live().replicas()
        && before.live().minInSync() == after.live().minInSync()
        && before.spec().requested().equals(after.spec().requested())
        && before.live().diskClass().equals(after.live().diskClass())
        && !changesCompression) {
      return List.of();
    }
    Optional<LineageMembers> members = LineageMembers.of(zookeeper, after);
    return members.isPresent()
        ? members.get().copyReplicationSettings(after, changesCompression)
        : List.of();
  }

  @Override
  public Optional<Volume> delete(VolumeName name) {
    return Znodes.retrying(
        "delete volume '" + name + "'",
        () -> {
          Optional<Volume> found = read(name);
          if (found.isPresent()) {
            new VolumeDeletion(zookeeper, found.get()).commit(() -> {});
          }
          return found;
        });
  }

  @Override
  public boolean isDeleted(VolumeId id) {
    return Znodes.retrying(
        "look for the deletion of volume " + id,
        () -> zookeeper.checkExists().forPath(deletedPath(id)) != null);
  }

  @Override
  public void watch(VolumeListener listener) {
    CuratorCache cache = CuratorCache.build(zookeeper, VOLUMES);
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forCreates(node -> ifVolume(node, () -> listener.added(decode(node))))
                .forChanges(
                    (before, now) -> ifVolume(now, () -> notifyChange(listener, before, now)))
                .forDeletes(node -> ifVolume(node, () -> listener.removed(decode(node))))
                .forInitialized(() -> listener.listed(ids(cache)))
                .build());
    CuratorCache before = watches.put(listener, cache);
    if (before != null) {
      before.close();
    }
    cache.start();
  }

  /** Ends all watches. May be called twice. */
  @Override
  public void close() {
    watches.values().forEach(CuratorCache::close);
    watches.clear();
  }

  private Optional<Volume> read(VolumeName name) {
    return index.holder(NameIndex.Claim.NAME, name);
  }

  private static Set<VolumeId> ids(CuratorCache cache) {
    Set<VolumeId> ids = new HashSet<>();
    cache.stream().forEach(node -> ifVolume(node, () -> ids.add(decode(node).id())));
    return Set.copyOf(ids);
  }

  private static void notifyChange(VolumeListener listener, ChildData was, ChildData is) {
    Volume now = decode(is);
    Volume before;
    try {
      before = decode(was);
    } catch (UnreadableVolumeException e) {
      // Listeners have not been notified of this volume yet.
      listener.added(now);
      return;
    }
    if (before.id().equals(now.id())) {
      listener.changed(before, now);
    } else {
      // The volume was deleted and created again while the connection was down.
      listener.removed(before);
      listener.added(now);
    }
  }

  /**
   * Whether the catalog has this same volume, and not another volume of the same name.
   *
   * @throws Exception if ZooKeeper doesn't answer
   */
  public static boolean has(CuratorFramework zookeeper, VolumeName key, VolumeId id)
      throws Exception {
    try {
      byte[] data = zookeeper.getData().forPath(path(key));
      return VolumeJson.decode(data, 0).id().equals(id);
    } catch (KeeperException.NoNodeException e) {
      return false;
    }
  }

  /** The znode that exists from the volume's deletion on; see {@link DeletionMarks}. */
  public static String deletedPath(VolumeId id) {
    return DeletionMarks.path(id);
  }

  /**
   * The volume in a znode.
   *
   * @throws UnreadableVolumeException if the record is damaged, or of a newer format
   */
  public static Volume decode(ChildData node) {
    return VolumeJson.decode(node.getData(), node.getStat().getVersion());
  }

  /**
   * Runs the notification only for a volume's own znode, since the cache also holds the root and
   * the volumes' children. A failure is logged, so that one bad record doesn't stop the watch.
   */
  private static void ifVolume(ChildData node, Runnable notification) {
    String path = node.getPath();
    if (path.length() <= VOLUMES.length() || path.indexOf('/', VOLUMES.length() + 1) >= 0) {
      return;
    }
    try {
      notification.run();
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Applying a change of the catalog", e);
      log.error("Could not apply the change of {}", path, e);
    }
  }
}
