package io.sandrift.server.disks;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.HomeRecords;
import io.sandrift.server.replication.disks.Homes;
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
 * This server's disks and homes in ZooKeeper. Safe for all threads.
 *
 * <p>Only this server writes them, so it reads them once. It must not follow later changes: a
 * ZooKeeper that was emptied would make every home look empty.
 */
public final class DiskRegistry implements HomeRecords, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskRegistry.class);
  private static final int FORMAT = 1;

  private record StoredHomes(List<Integer> disks, long lastMove) {

    Homes homes() {
      return Homes.of(disks, lastMove);
    }
  }

  private final CuratorFramework zookeeper;
  private final ServerId self;
  private final ZnodeTable<DiskList> lists;
  private final ZnodeTable<StoredHomes> stored;
  private final Runnable saveCatalog;
  private final Map<VolumeId, Homes> homes = new ConcurrentHashMap<>();
  private volatile DiskList list;

  /** Whether ZooKeeper may have another list. Guarded by this. */
  private boolean isInDoubt;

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
    this.stored = ZnodeTable.beneath(zookeeper, parent, format(StoredHomes.class));
    this.list = listOf(self);
    if (list.hasAdded()) {
      homes.putAll(homesOf(self));
    }
  }

  /** As ZooKeeper has it now. Blocks. */
  DiskList listOf(ServerId server) {
    return lists.read(server.value()).orElse(DiskList.ONLY_DATA_DIRECTORY);
  }

  /** As ZooKeeper has them now. Blocks. */
  Map<VolumeId, Homes> homesOf(ServerId server) {
    String parent = ZnodeTree.HOMES.path() + "/" + server;
    Map<VolumeId, Homes> found = new ConcurrentHashMap<>();
    Znodes.forEach(
        zookeeper,
        Znodes.children(zookeeper, parent).stream().map(name -> parent + "/" + name).toList(),
        znode ->
            found.put(VolumeId.parse(ZKPaths.getNodeFromPath(znode.getPath())), decode(znode)));
    return found;
  }

  static <T> ZnodeTable.Format<T> format(Class<T> type) {
    return new ZnodeTable.Format<>(
        value -> Json.stored(FORMAT, value),
        znode -> Json.readStored(znode.getData(), FORMAT, type),
        CatalogException::ofTable);
  }

  private static Homes decode(ChildData znode) {
    try {
      return Json.readStored(znode.getData(), FORMAT, StoredHomes.class).homes();
    } catch (IOException | RuntimeException e) {
      LOG.error(
          "{} can't be read, so its copies count as missing: {}", znode.getPath(), e.toString());
      return Homes.UNREADABLE;
    }
  }

  /**
   * Adds the disks and the later homes that only this server's saved catalog knows, after the
   * catalog was recovered without it. None of its copies may count as in sync afterwards. Blocks.
   *
   * @param exists whether the recovered catalog has a lineage
   */
  public void bringBack(SavedCatalog saved, Predicate<VolumeId> exists) throws IOException {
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
      Homes its = decode(new ChildData(znode.path(), null, znode.data()));
      if (exists.test(id)
          && !its.equals(Homes.UNREADABLE)
          && find(id).filter(known -> known.lastMove() >= its.lastMove()).isEmpty()
          && its.toList().stream().allMatch(disk -> disk == Homes.NONE || disks().contains(disk))) {
        // A partition without a home would never leave its set, and would read as zeros.
        save(id, its.orElse(find(id).orElse(Homes.FIRST_DISK)));
      }
    }
  }

  /** A table of another server's homes, by lineage, only to be read. The caller starts it. */
  public static ZnodeTable<Homes> homesAt(CuratorFramework zookeeper, ServerId server) {
    return ZnodeTable.beneath(
        zookeeper,
        ZnodeTree.HOMES.path() + "/" + server,
        new ZnodeTable.Format<>(
            homes -> {
              throw new UnsupportedOperationException("only a server writes its homes");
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
  synchronized void nameUnlessNamed(int disk, String diskClass) {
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
    isInDoubt = true;
    lists.put(self.value(), changed);
    saveCatalog.run();
    list = changed;
    isInDoubt = false;
  }

  /**
   * Takes back a change that has failed, so that it can't take effect at the next start. Blocks.
   */
  synchronized void settle() {
    if (isInDoubt) {
      change(UnaryOperator.identity());
    }
  }

  /** Whether a partition may have its copy in the data directory. */
  public boolean mayBeOnFirstDisk(VolumeId lineage, int partition) {
    return find(lineage).orElse(Homes.FIRST_DISK).diskOf(partition) == Disk.FIRST;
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
  public boolean isGivenUp(int disk) {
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
  public Optional<Homes> find(VolumeId lineage) {
    return Optional.ofNullable(homes.get(lineage));
  }

  @Override
  public Set<VolumeId> lineages() {
    return Set.copyOf(homes.keySet());
  }

  @Override
  public void save(VolumeId lineage, Homes changed) {
    // This fails if ZooKeeper contradicts the disk, and then nothing must be written there.
    saveCatalog.run();
    stored.put(lineage.toString(), new StoredHomes(changed.toList(), changed.lastMove()));
    saveCatalog.run();
    homes.put(lineage, changed);
  }

  @Override
  public void delete(VolumeId lineage) {
    stored.delete(lineage.toString());
    homes.remove(lineage);
  }

  @Override
  public void close() {
    lists.close();
  }
}
