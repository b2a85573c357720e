package io.sandrift.volume.catalog;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and garbage-collects the tombstones (deletion marks) that deleted volumes leave in
 * ZooKeeper.
 *
 * <p>A server may free a volume's data only if it finds the volume's mark. Absence from the catalog
 * is not enough, since the catalog may be outdated or belong to another cluster. So a mark stays
 * for as long as some server may not have read it:
 *
 * <pre>
 *   1. a volume is deleted ─▶ /sandrift/deleted/&lt;volume id&gt;, which lists the servers that held its partitions
 *   2. each server frees the data, and records the last zxid that it has processed ─▶ /sandrift/data/&lt;server&gt;/freed
 *   3. one server removes the marks that all servers have processed, and all other znodes under those volumes' ids
 *   4. the ids of the latest removed marks are kept, for disks that are restored from an image ─▶ /sandrift/freed
 * </pre>
 *
 * <p>A mark waits indefinitely for an offline server that held partitions of the volume when it was
 * deleted. Any other offline server may still have orphaned data of the volume, from a move that
 * was interrupted when the server stopped; the mark waits {@link #ORPHAN_RETENTION} for such a
 * server. So the number of marks is bounded by the volumes that have data on offline servers, plus
 * the volumes deleted within that time.
 *
 * <p>{@link #sweep} and {@link #clearCache} must be called by one thread, the other methods by any.
 * All block on ZooKeeper.
 */
public final class DeletionMarks {

  /** The parent path that keeps a znode for each server that has, or had, a data directory. */
  public static final String SERVERS = ZnodeTree.DATA.path();

  static final String MARKS = ZnodeTree.DELETED.path();

  private static final String FREED = ZnodeTree.FREED.path();

  /** How many ids of removed marks are kept. Each takes a line of 37 bytes. */
  private static final int FREED_KEPT = 4096;

  /** How long a mark is kept for an offline server that may have orphaned data of the volume. */
  static final Duration ORPHAN_RETENTION = Duration.ofDays(30);

  /** Deleting a mark takes 80 bytes of a transaction; ZooKeeper accepts a million. */
  private static final int MAX_BATCH_SIZE = 500;

  private static final Logger log = LoggerFactory.getLogger(DeletionMarks.class);

  /**
   * One mark, which never changes.
   *
   * @param at the zxid of the transaction that created it
   * @param holders the servers that had partitions of the volume; empty if that isn't known
   */
  private record Mark(long at, long madeMillis, Set<String> holders) {}

  private final CuratorFramework zookeeper;
  private final InstantSource clock;

  /** The marks that {@link #sweep} has read; each is read once. */
  private final Map<String, Mark> marks = new HashMap<>();

  private long listedAt;

  public DeletionMarks(CuratorFramework zookeeper, InstantSource clock) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
    this.clock = Objects.requireNonNull(clock);
  }

  static String path(VolumeId id) {
    return MARKS + "/" + id;
  }

  /** Encodes the data of a new mark's znode. */
  static byte[] content(Set<String> holders) {
    return holders.stream()
        .sorted()
        .collect(Collectors.joining("\n"))
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Recreates the marks of those lineages that are known to be deleted, because their data have
   * reappeared on a server. This is safe with an outdated ZooKeeper, which can only know fewer
   * deletions, never more.
   */
  public void renew(Set<VolumeId> lineages, ServerId holder) {
    Set<String> freed = freedIds();
    for (VolumeId lineage : lineages) {
      if (freed.contains(lineage.toString())) {
        withZooKeeper(() -> create(path(lineage), content(Set.of(holder.value()))));
      }
    }
  }

  private boolean create(String path, byte[] content) throws Exception {
    try {
      zookeeper.create().creatingParentsIfNeeded().forPath(path, content);
      return true;
    } catch (KeeperException.NodeExistsException e) {
      return false;
    }
  }

  /** Returns the ids of the latest removed marks, the oldest first. */
  private Set<String> freedIds() {
    Set<String> ids = new LinkedHashSet<>();
    Znodes.find(zookeeper, FREED)
        .map(ChildData::getData)
        .ifPresent(data -> new String(data, StandardCharsets.UTF_8).lines().forEach(ids::add));
    return ids;
  }

  private void noteFreed(List<String> names) throws Exception {
    Set<String> ids = freedIds();
    ids.addAll(names);
    String latest =
        ids.stream().skip(Math.max(0, ids.size() - FREED_KEPT)).collect(Collectors.joining("\n"));
    zookeeper.create().orSetData().forPath(FREED, latest.getBytes(StandardCharsets.UTF_8));
  }

  /** The zxid of the last creation or removal of a mark; 0 if there never was one. */
  public long latest() {
    return withZooKeeper(
        () -> {
          Stat stat = zookeeper.checkExists().forPath(MARKS);
          return stat == null ? 0 : stat.getPzxid();
        });
  }

  /** Returns those of the given volumes that have a deletion mark. */
  public Set<VolumeId> deletedAmong(Set<VolumeId> volumes) {
    return withZooKeeper(
        () -> {
          Stat stat = zookeeper.checkExists().forPath(MARKS);
          if (stat == null || stat.getNumChildren() == 0) {
            return Set.of();
          }
          Set<VolumeId> deleted = new HashSet<>();
          if (stat.getNumChildren() <= volumes.size()) {
            Set<String> all = Set.copyOf(zookeeper.getChildren().forPath(MARKS));
            volumes.stream().filter(id -> all.contains(id.toString())).forEach(deleted::add);
          } else {
            for (VolumeId id : volumes) {
              if (zookeeper.checkExists().forPath(path(id)) != null) {
                deleted.add(id);
              }
            }
          }
          return deleted;
        });
  }

  /**
   * Records that the server has freed all volumes deleted up to that zxid.
   *
   * @param latest what {@link #latest} returned before the server checked for marks
   */
  public void confirm(ServerId server, long latest) {
    byte[] number = Long.toString(latest).getBytes(StandardCharsets.US_ASCII);
    withZooKeeper(
        () ->
            zookeeper
                .create()
                .orSetData()
                .creatingParentsIfNeeded()
                .forPath(freed(server.value()), number));
  }

  /**
   * Removes the marks that no server needs any more.
   *
   * @param present the servers that run now
   * @param hasLeft whether an offline server was drained and has left permanently
   * @return the number of marks that remain
   */
  public int sweep(Set<ServerId> present, Predicate<ServerId> hasLeft) {
    return withZooKeeper(
        () -> {
          Set<String> seenBefore = Set.copyOf(marks.keySet());
          list();
          if (marks.isEmpty()) {
            return 0;
          }
          List<Server> servers = servers(present, hasLeft);
          List<String> over =
              marks.entrySet().stream()
                  // Keep a new mark for one more sweep, so that a server which processes the
                  // volume's creation late still finds it.
                  .filter(mark -> seenBefore.contains(mark.getKey()))
                  .filter(
                      mark -> servers.stream().noneMatch(server -> needs(server, mark.getValue())))
                  .map(Map.Entry::getKey)
                  .toList();
          for (int i = 0; i < over.size(); i += MAX_BATCH_SIZE) {
            remove(over.subList(i, Math.min(i + MAX_BATCH_SIZE, over.size())));
          }
          if (!over.isEmpty()) {
            log.info("{} deleted volumes are free at all servers", over.size());
          }
          return marks.size();
        });
  }

  /** The servers that have, or had, a data directory. */
  public List<ServerId> knownServers() {
    return withZooKeeper(() -> children(SERVERS).stream().map(ServerId::new).toList());
  }

  /** Drops the cached marks. Called when another server is responsible for sweeping. */
  public void clearCache() {
    marks.clear();
    listedAt = 0;
  }

  /**
   * @param freed the zxid up to which the server has freed the deleted volumes
   */
  private record Server(String id, long freed, boolean isPresent, boolean hasLeft) {}

  private boolean needs(Server server, Mark mark) {
    if (server.freed() >= mark.at()) {
      return false;
    }
    if (server.isPresent() || mark.holders().contains(server.id())) {
      return true;
    }
    boolean isOld = clock.millis() - mark.madeMillis() > ORPHAN_RETENTION.toMillis();
    return !server.hasLeft() && (mark.holders().isEmpty() || !isOld);
  }

  private List<Server> servers(Set<ServerId> present, Predicate<ServerId> hasLeft)
      throws Exception {
    List<Server> servers = new ArrayList<>();
    for (String name : children(SERVERS)) {
      ServerId id = new ServerId(name);
      boolean isPresent = present.contains(id);
      servers.add(new Server(name, confirmed(name), isPresent, !isPresent && hasLeft.test(id)));
    }
    return servers;
  }

  private long confirmed(String server) throws Exception {
    Stat stat = new Stat();
    try {
      byte[] data = zookeeper.getData().storingStatIn(stat).forPath(freed(server));
      long freed = Long.parseLong(new String(data, StandardCharsets.US_ASCII));
      // A zxid above that of the znode's own last write was copied from another ensemble.
      return freed <= stat.getMzxid() ? freed : 0;
    } catch (KeeperException.NoNodeException | NumberFormatException e) {
      return 0;
    }
  }

  private void list() throws Exception {
    Stat stat = zookeeper.checkExists().forPath(MARKS);
    if (stat == null || stat.getNumChildren() == 0) {
      marks.clear();
      return;
    }
    if (stat.getPzxid() == listedAt) {
      return;
    }
    List<String> names = children(MARKS);
    marks.keySet().retainAll(Set.copyOf(names));
    for (String name : names) {
      if (!marks.containsKey(name)) {
        Mark mark = read(name);
        if (mark != null) {
          marks.put(name, mark);
        }
      }
    }
    listedAt = stat.getPzxid();
  }

  private @Nullable Mark read(String name) throws Exception {
    Stat stat = new Stat();
    try {
      String holders =
          new String(
              zookeeper.getData().storingStatIn(stat).forPath(MARKS + "/" + name),
              StandardCharsets.UTF_8);
      return new Mark(
          stat.getCzxid(),
          stat.getCtime(),
          holders.isEmpty() ? Set.of() : Set.of(holders.split("\n", -1)));
    } catch (KeeperException.NoNodeException e) {
      return null;
    }
  }

  private void remove(List<String> names) throws Exception {
    noteFreed(names);
    List<String> left = new ArrayList<>();
    Znodes.forEach(
        zookeeper,
        ZnodeTree.pathsByVolumeId().stream()
            .flatMap(tree -> names.stream().map(name -> tree + "/" + name))
            .toList(),
        znode -> left.add(znode.getPath()));
    for (String path : left) {
      zookeeper.delete().quietly().deletingChildrenIfNeeded().forPath(path);
    }
    List<CuratorOp> operations = new ArrayList<>();
    for (String name : names) {
      operations.add(zookeeper.transactionOp().delete().forPath(MARKS + "/" + name));
    }
    try {
      zookeeper.transaction().forOperations(operations);
      names.forEach(marks::remove);
    } catch (KeeperException.NoNodeException e) {
      log.debug("Another server removes marks, too; the next list tells which are left");
      listedAt = 0;
    }
  }

  private List<String> children(String path) throws Exception {
    try {
      return zookeeper.getChildren().forPath(path);
    } catch (KeeperException.NoNodeException e) {
      return List.of();
    }
  }

  private static String freed(String server) {
    return SERVERS + "/" + server + "/freed";
  }

  private static <T> T withZooKeeper(Callable<T> requests) {
    return Znodes.withZooKeeper("reach the marks of deleted volumes", requests);
  }
}
