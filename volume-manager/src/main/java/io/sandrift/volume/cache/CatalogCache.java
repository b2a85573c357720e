package io.sandrift.volume.cache;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * A server's in-memory cache of all volumes, partition maps and lineages. It lags a little behind
 * ZooKeeper, unless {@link #catchUp} was just called, and keeps answering while ZooKeeper is
 * unavailable.
 *
 * <p>Safe for all threads. Only {@link #start} and {@link #catchUp} block. Listeners are called on
 * the thread {@code catalog} once the copy has the change, and must not block.
 */
public final class CatalogCache implements AutoCloseable {

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private final CacheContents contents = new CacheContents();
  private final CacheListeners listeners = new CacheListeners();
  private final ZnodeWatch watch;

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   */
  public CatalogCache(CuratorFramework zookeeper) {
    watch =
        new ZnodeWatch(
            zookeeper, CatalogReader.ROOTS, new CatalogReader(zookeeper, contents, listeners));
  }

  /** Begins to load in the background, so that {@link #start} has less to wait for. */
  public void preload() {
    watch.reload();
  }

  /**
   * Loads everything, with two requests for every 250 volumes, and follows from then on.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void start() {
    watch.load();
  }

  /**
   * Brings the copy up to date with every change before this call. Costs one small request if it is
   * up to date already.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void catchUp() {
    catchUp(CATCH_UP_TIMEOUT);
  }

  /** Catches up, within a time limit. */
  public void catchUp(Duration timeout) {
    watch.catchUp(timeout);
  }

  public Optional<Volume> volume(VolumeName name) {
    return contents.volume(name);
  }

  public Optional<Volume> volume(VolumeId id) {
    return contents.volume(id);
  }

  /**
   * @param target the last part of the target's iSCSI name
   */
  public Optional<Volume> volumeOfTarget(VolumeName target) {
    return contents.volumeOfTarget(target);
  }

  /** The {@linkplain Volume#isDeleted deleted} volumes, in no order. */
  public List<Volume> deleted() {
    return contents.deleted();
  }

  /** All volumes by name, including the deleted ones. */
  public List<Volume> volumes() {
    return contents.volumes();
  }

  /** The volumes of a lineage, by name. */
  public List<Volume> volumesOf(VolumeId lineage) {
    return contents.volumesOf(lineage);
  }

  /** The volumes whose records can't be read, with the reason. */
  public Map<VolumeName, String> unreadable() {
    return contents.unreadable();
  }

  /**
   * Returns a lineage's map; empty until the lineage is placed, or if its map could never be read.
   */
  public Optional<PackedMap> map(VolumeId lineage) {
    return contents.map(lineage);
  }

  /** The servers that hold, or are to hold, any partition. */
  public Set<ServerId> holders() {
    return contents.replicaCounts().keySet();
  }

  /** Those of the holders that have part of a volume with several copies. */
  public Set<ServerId> replicaHolders() {
    return contents.replicaHolders();
  }

  /** How many replicas of partitions all maps have at a server. */
  public long replicasAt(ServerId server) {
    return contents.replicaCounts().getOrDefault(server, 0L);
  }

  /**
   * A lineage; {@linkplain Lineage#plain plain} if it has no znode.
   *
   * @throws CatalogException if its znode can't be read
   */
  public Lineage lineage(VolumeId id) {
    return contents.lineage(id);
  }

  /** The lineages that aren't plain. */
  public List<Lineage> lineages() {
    return contents.lineages();
  }

  /**
   * Notifies the listener of every volume, then of each change. A listener that suspects a missed
   * change calls this again. Everything is then read again first, and nothing is listed if that
   * fails.
   */
  public void watch(VolumeListener listener) {
    watch.execute(
        () -> {
          if (!listeners.ofVolumes.add(listener) && !watch.reloadNow()) {
            return;
          }
          CacheListeners.notifyEach(volumes(), listener::added);
          listener.listed(volumes().stream().map(Volume::id).collect(Collectors.toSet()));
        });
  }

  /** Notifies the listener of each map that is placed or changed from now on. */
  public void watchMaps(Consumer<PackedMap> listener) {
    listeners.ofMaps.add(listener);
  }

  /**
   * Notifies the listener of each lineage that isn't plain, then of each change, but not of a
   * lineage's deletion.
   */
  public void watchLineages(Consumer<Lineage> listener) {
    watch.execute(
        () -> {
          listeners.ofLineages.add(listener);
          CacheListeners.notifyEach(lineages(), listener);
        });
  }

  @Override
  public void close() {
    watch.close();
  }
}
