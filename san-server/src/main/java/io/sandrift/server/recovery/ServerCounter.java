package io.sandrift.server.recovery;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;

/**
 * A counter that this server increments both on its disk and in ZooKeeper. If one of the two is
 * restored from a backup, its value is behind the other's; see {@link RestoreDetection}. Safe for
 * all threads; blocks on the disk and on ZooKeeper.
 */
public final class ServerCounter {
  private final CuratorFramework zookeeper;
  private final String path;
  private final CounterFile file;

  ServerCounter(CuratorFramework zookeeper, ServerId self, Path file) throws IOException {
    this.zookeeper = zookeeper;
    this.path = path(self);
    this.file = new CounterFile(file);
  }

  public static String path(ServerId server) {
    return CatalogPaths.COUNTERS + "/" + server;
  }

  public static byte[] encode(long value) {
    return Long.toString(value).getBytes(StandardCharsets.US_ASCII);
  }

  /** All servers' counters in ZooKeeper, as a change to a saved catalog. */
  public static SavedCatalog readAll(CuratorFramework zookeeper, ClusterIdentity identity) {
    Map<ServerId, Long> counters = new HashMap<>();
    long millis = 0;
    List<String> paths =
        Znodes.children(zookeeper, CatalogPaths.COUNTERS).stream()
            .map(name -> CatalogPaths.COUNTERS + "/" + name)
            .toList();
    for (ChildData znode : Znodes.read(zookeeper, paths)) {
      counters.put(new ServerId(ZKPaths.getNodeFromPath(znode.getPath())), decode(znode));
      millis = Math.max(millis, znode.getStat().getMtime());
    }
    return new SavedCatalog(
        identity, 0, millis, counters, Collections.emptyNavigableMap(), List.of());
  }

  private static long decode(ChildData znode) {
    try {
      return Long.parseLong(new String(znode.getData(), StandardCharsets.US_ASCII));
    } catch (NumberFormatException e) {
      throw new DamagedCatalogException(znode.getPath() + " in ZooKeeper holds no number", e);
    }
  }

  /** Doesn't block. */
  CounterFile.State state() {
    return file.state();
  }

  synchronized RestoreDetection.Age compare() {
    return compare(find());
  }

  /** Doesn't block. */
  RestoreDetection.Age compare(Optional<ChildData> znode) {
    CounterFile.State disk = state();
    return RestoreDetection.RULES.compareCounters(
        disk.confirmed(), disk.sent(), znode.map(ServerCounter::decode).orElse(0L));
  }

  /** Raises the counter, unless the disk and ZooKeeper differ; returns how they compare. */
  synchronized RestoreDetection.Age raise() throws IOException {
    Optional<ChildData> znode = find();
    RestoreDetection.Age age = compare(znode);
    if (age == RestoreDetection.Age.CURRENT) {
      raise(state().identity(), znode);
    }
    return age;
  }

  /** Raises the counter from whatever ZooKeeper has. The disk counts as current from then on. */
  synchronized void raiseAtStart(ClusterIdentity identity) throws IOException {
    raise(identity, find());
  }

  /** Writes the disk before ZooKeeper, so that ZooKeeper is never ahead of a current disk. */
  private void raise(ClusterIdentity identity, Optional<ChildData> znode) throws IOException {
    long found = znode.map(ServerCounter::decode).orElse(0L);
    long next = Math.max(found, state().sent()) + 1;
    file.write(new CounterFile.State(identity, found, next), true);
    ZnodeTrees.asking(() -> send(znode, next));
    file.write(new CounterFile.State(identity, next, next), false);
  }

  private Object send(Optional<ChildData> znode, long value) throws Exception {
    try {
      return znode.isEmpty()
          ? zookeeper.create().creatingParentsIfNeeded().forPath(path, encode(value))
          : zookeeper
              .setData()
              .withVersion(znode.get().getStat().getVersion())
              .forPath(path, encode(value));
    } catch (KeeperException.BadVersionException | KeeperException.NodeExistsException e) {
      // Curator repeats a request whose answer was lost, and it then collides with itself.
      return find().filter(now -> decode(now) == value).orElseThrow(() -> e);
    }
  }

  private Optional<ChildData> find() {
    ZnodeTrees.sync(zookeeper);
    return Znodes.find(zookeeper, path);
  }
}
