package io.sandrift.server.disks;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.LocationRecords;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes this server's disk list in ZooKeeper, and its locations: the disk on which each
 * of its replicas is stored. Safe for all threads.
 *
 * <p>Only this server writes these records, so it reads them once. It must not follow later
 * changes: a ZooKeeper that was emptied would make every location look empty.
 */
public final class DiskRegistry implements LocationRecords, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskRegistry.class);
  private static final int FORMAT = 1;

  private record StoredLocations(List<Integer> disks, long lastMove) {

    Locations locations() {
      return Locations.of(disks, lastMove);
    }
  }

  private final CuratorFramework zookeeper;
  private final ServerId self;
  private final ZnodeTable<DiskList> lists;
  private final ZnodeTable<StoredLocations> stored;
  private final Runnable saveCatalog;
  private final Map<VolumeId, Locations> locations = new ConcurrentHashMap<>();
  private volatile DiskList list;

  /** Whether ZooKeeper may have another list. Guarded by this. */
  private boolean mayDiffer;

  /**
   * Reads the records. The catalog must have been found current before.
   *
   * @param saveCatalog returns once this server's copy of the catalog has all changes so far
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public DiskRegistry(CuratorFramework zookeeper, ServerId self, Runnable saveCatalog) {
    this.zookeeper = zookeeper;
    this.self = self;
    this.saveCatalog = saveCatalog;
    String parent = ZnodeTree.HOMES.path() + "/" + self;
    this.lists = ZnodeTable.beneath(zookeeper, ZnodeTree.DISKS.path(), format(DiskList.class));
    this.stored = ZnodeTable.beneath(zookeeper, parent, format(StoredLocations.class));
    this.list = listOf(self);
    if (list.hasAdded()) {
      locations.putAll(locationsOf(self));
    }
  }

  /** As ZooKeeper has it now. Blocks. */
  DiskList listOf(ServerId server) {
    return lists.read(server.value()).orElse(DiskList.ONLY_DATA_DIRECTORY);
  }

  /** As ZooKeeper has them now. Blocks. */
  Map<VolumeId, Locations> locationsOf(ServerId server) {
    String parent = ZnodeTree.HOMES.path() + "/" + server;
    Map<VolumeId, Locations> found = new ConcurrentHashMap<>();
    Znodes.forEach(
        zookeeper,
        Znodes.children(zookeeper, parent).stream().map(name -> parent + "/" + name).toList(),
        znode ->
            found.put(VolumeId.parse(ZKPaths.getNodeFromPath(znode.getPath())), decode(znode)));
    return found;
  }

  static <T> ZnodeTable.Format<T> format(Class<T> type) {
    return ZnodeTable.Format.json(FORMAT, type, CatalogException::ofTable);
  }

  private static Locations decode(ChildData znode) {
    try {
      return Json.readStored(znode.getData(), FORMAT, StoredLocations.class).locations();
    } catch (IOException | RuntimeException e) {
      LOG.error(
          "{} can't be read, so its copies count as missing: {}", znode.getPath(), e.toString());
      return Locations.UNREADABLE;
    }
  }

  /**
   * Adds the disks and the later locations that only this server's saved catalog knows, after the
   * catalog was recovered without it. None of its copies may count as in sync afterwards. Blocks.
   *
   * @param exists whether the recovered catalog has a lineage
   */
  public void restoreFrom(SavedCatalog saved, Predicate<VolumeId> exists) throws IOException {
    SavedZnode disks = saved.znodes().get(ZnodeTree.DISKS.path() + "/" + self);
    if (disks == null) {
      return;
    }
    DiskList own = Json.readStored(disks.data(), FORMAT, DiskList.class);
    if (own.nextNumber() > list.nextNumber()) {
      change(known -> known.withLaterOf(own));
    }
    for (SavedZnode znode : saved.beneath(ZnodeTree.HOMES.path() + "/" + self)) {
      VolumeId id = VolumeId.parse(ZKPaths.getNodeFromPath(znode.path()));
      Locations its = decode(new ChildData(znode.path(), null, znode.data()));
      if (exists.test(id)
          && !its.equals(Locations.UNREADABLE)
          && find(id).filter(known -> known.lastMove() >= its.lastMove()).isEmpty()
          && its.toList().stream()
              .allMatch(disk -> disk == Locations.NONE || disks().contains(disk))) {
        // A partition without a location would never be marked as out of sync, and would read as
        // zeros.
        save(id, its.orElse(find(id).orElse(Locations.FIRST_DISK)));
      }
    }
  }

  /** A table of another server's locations, by lineage, only to be read. The caller starts it. */
  public static ZnodeTable<Locations> locationsAt(CuratorFramework zookeeper, ServerId server) {
    return ZnodeTable.beneath(
        zookeeper,
        ZnodeTree.HOMES.path() + "/" + server,
        new ZnodeTable.Format<>(
            locations -> {
              throw new UnsupportedOperationException("only a server writes its locations");
            },
            DiskRegistry::decode,
            CatalogException::ofTable));
  }

  /** Follows the other servers' lists from now on. */
  public void start() {
    lists.start();
  }

  /** The lists of the servers that have added disks, by their ids. */
  public Map<String, DiskList> ofAllServers() {
    return lists.cached().entrySet().stream()
        .filter(each -> each.getValue().hasAdded())
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** The classes that were given to disks of any server. */
  Set<String> namedClasses() {
    return Stream.concat(Stream.of(list), lists.cached().values().stream())
        .flatMap(its -> its.disks().stream())
        .flatMap(disk -> Stream.ofNullable(disk.diskClass()))
        .collect(Collectors.toSet());
  }

  /** Gives a disk a class, unless an administrator was first. Blocks. */
  synchronized void setClassIfAbsent(int disk, String diskClass) {
    if (classOf(disk).isEmpty()) {
      change(known -> known.withClass(disk, diskClass));
    }
  }

  DiskList list() {
    return list;
  }

  /** Blocks. */
  synchronized void change(UnaryOperator<DiskList> change) {
    DiskList changed = change.apply(list);
    saveCatalog.run();
    mayDiffer = true;
    lists.put(self.value(), changed);
    saveCatalog.run();
    list = changed;
    mayDiffer = false;
  }

  /**
   * Rolls back a change that has failed, so that it can't take effect at the next start. Blocks.
   */
  synchronized void settle() {
    if (mayDiffer) {
      change(UnaryOperator.identity());
    }
  }

  /** Whether a partition may have its copy in the data directory. */
  public boolean mayBeOnFirstDisk(VolumeId lineage, int partition) {
    return find(lineage).orElse(Locations.FIRST_DISK).diskOf(partition) == Disk.FIRST;
  }

  @Override
  public boolean hasAddedDisks() {
    return list.hasAdded();
  }

  @Override
  public Set<Integer> disks() {
    return list.disks().stream().map(DiskList.Entry::number).collect(Collectors.toSet());
  }

  @Override
  public boolean takesCopies(int disk) {
    return list.find(each -> each.number() == disk && each.use() == DiskList.Use.ACTIVE)
        .isPresent();
  }

  @Override
  public boolean isAbandoned(int disk) {
    return list.find(each -> each.number() == disk && each.use().isGivenUp()).isPresent();
  }

  @Override
  public String nameOf(int disk) {
    return list.find(each -> each.number() == disk)
        .map(DiskList.Entry::name)
        .orElse(String.valueOf(disk));
  }

  @Override
  public Optional<String> classOf(int disk) {
    return list.find(each -> each.number() == disk).map(DiskList.Entry::diskClass);
  }

  @Override
  public Optional<Locations> find(VolumeId lineage) {
    return Optional.ofNullable(locations.get(lineage));
  }

  @Override
  public Set<VolumeId> lineages() {
    return Set.copyOf(locations.keySet());
  }

  @Override
  public void save(VolumeId lineage, Locations changed) {
    // This fails if ZooKeeper contradicts the disk, and then nothing must be written there.
    saveCatalog.run();
    stored.put(lineage.toString(), new StoredLocations(changed.toList(), changed.lastMove()));
    saveCatalog.run();
    locations.put(lineage, changed);
  }

  @Override
  public void delete(VolumeId lineage) {
    stored.delete(lineage.toString());
    locations.remove(lineage);
  }

  @Override
  public void close() {
    lists.close();
  }
}
