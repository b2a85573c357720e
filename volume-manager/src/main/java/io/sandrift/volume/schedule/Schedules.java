package io.sandrift.volume.schedule;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.zookeeper.KeeperException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schedules of all volumes: {@code /sandrift/schedules/<volume id>}, changed by
 * compare-and-set, and a copy in memory. Safe for all threads; calls block on ZooKeeper unless they
 * say otherwise, and throw {@link CatalogException} when it doesn't answer.
 */
public final class Schedules implements AutoCloseable {

  private static final String ROOT = ZooKeeperVolumeCatalog.SCHEDULES;
  private static final int ATTEMPTS = 20;

  private static final Logger log = LoggerFactory.getLogger(Schedules.class);

  private final CuratorFramework zookeeper;
  private final CuratorCache cache;
  private final Map<String, Timetable> knownByPath = new ConcurrentHashMap<>();
  private volatile Runnable onKnown = () -> {};

  /**
   * @param zookeeper started by the caller, and closed by it after this
   */
  public Schedules(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.cache = CuratorCache.build(zookeeper, ROOT);
  }

  /** Begins to keep the copy in memory. Doesn't block. */
  public void start() {
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forCreatesAndChanges((before, now) -> take(now))
                .forDeletes(gone -> knownByPath.remove(gone.getPath()))
                .build());
    cache.start();
  }

  /** The copy in memory, which may be a moment behind. Doesn't block. */
  public List<Timetable> known() {
    return List.copyOf(knownByPath.values());
  }

  /** Tells one listener whenever the copy in memory gets a new or changed timetable. */
  public void onKnown(Runnable listener) {
    onKnown = listener;
  }

  /** How many of the {@link #known} schedules are in trouble. Doesn't block. */
  public long failing(Instant now) {
    return known().stream()
        .flatMap(timetable -> timetable.schedules().stream())
        .filter(schedule -> schedule.trouble(now).isPresent())
        .count();
  }

  /** Of all volumes that have schedules, by name. */
  public List<Timetable> all() {
    List<String> paths =
        Znodes.children(zookeeper, ROOT).stream().map(id -> ROOT + "/" + id).toList();
    return Znodes.read(zookeeper, paths).stream()
        .map(TimetableJson::decode)
        .sorted(Comparator.comparing(Timetable::name))
        .toList();
  }

  public Timetable of(Volume volume) {
    return Znodes.find(zookeeper, path(volume.id()))
        .map(TimetableJson::decode)
        .orElseGet(() -> Timetable.empty(volume));
  }

  /**
   * @param change may be called more than once, also with its own result
   */
  public Timetable change(Volume volume, UnaryOperator<Timetable> change) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<ChildData> znode = Znodes.find(zookeeper, path(volume.id()));
      Timetable before = znode.map(TimetableJson::decode).orElseGet(() -> Timetable.empty(volume));
      Timetable after = change.apply(before);
      if (after.equals(before) || write(znode, after)) {
        return after;
      }
    }
    throw new CatalogException(
        "the schedules of volume '" + volume.name() + "' change all the time; repeat");
  }

  /** For schedules that were set while their volume was being deleted; all others go with it. */
  void forget(VolumeId volume) {
    try {
      zookeeper.delete().quietly().forPath(path(volume));
    } catch (Exception e) {
      throw unavailable(e);
    }
  }

  @Override
  public void close() {
    cache.close();
  }

  /** Returns false if another change came first. */
  private boolean write(Optional<ChildData> before, Timetable after) {
    String path = path(after.volume());
    try {
      if (before.isEmpty()) {
        zookeeper.create().creatingParentsIfNeeded().forPath(path, TimetableJson.encode(after));
      } else if (after.schedules().isEmpty()) {
        zookeeper.delete().withVersion(before.get().getStat().getVersion()).forPath(path);
      } else {
        zookeeper
            .setData()
            .withVersion(before.get().getStat().getVersion())
            .forPath(path, TimetableJson.encode(after));
      }
      return true;
    } catch (KeeperException.BadVersionException
        | KeeperException.NodeExistsException
        | KeeperException.NoNodeException e) {
      return false;
    } catch (Exception e) {
      throw unavailable(e);
    }
  }

  private void take(ChildData znode) {
    try {
      if (!znode.getPath().equals(ROOT)) {
        knownByPath.put(znode.getPath(), TimetableJson.decode(znode));
        onKnown.run();
      }
    } catch (CatalogException e) {
      log.error("The schedules at {} don't run: {}", znode.getPath(), e.getMessage());
    }
  }

  private static String path(VolumeId volume) {
    return ROOT + "/" + volume;
  }

  private static CatalogException unavailable(Exception cause) {
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return new CatalogException(
        "could not change the schedules (" + cause + "); check that ZooKeeper runs, then repeat",
        cause);
  }
}
