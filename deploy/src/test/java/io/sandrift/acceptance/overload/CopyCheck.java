package io.sandrift.acceptance.overload;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.utils.ZKPaths;

/**
 * Follows the in-sync sets in ZooKeeper, which costs the servers nothing. A dropped copy is a
 * finding, unless its server is excused. Safe for all threads.
 */
final class CopyCheck implements AutoCloseable {
  static final int COPIES = 2;

  private final CuratorFramework zookeeper;
  private final CuratorCache cache;
  private final Findings findings;
  private final Map<VolumeId, PartitionMap> maps = new HashMap<>();
  private final Set<ServerId> excused = new HashSet<>();
  private final Set<ServerId> removed = new HashSet<>();

  private int drops;

  CopyCheck(String connectString, Findings findings) {
    this.findings = findings;
    zookeeper = CuratorFrameworkFactory.newClient(connectString, new RetryOneTime(100));
    zookeeper.start();
    cache = CuratorCache.build(zookeeper, ZnodeTree.MAPS.path());
  }

  void start() {
    PartitionMaps stored = new PartitionMaps(zookeeper);
    cache
        .listenable()
        .addListener(
            (type, before, now) ->
                Optional.ofNullable(now)
                    .map(znode -> ZKPaths.getPathAndNode(znode.getPath()))
                    .filter(path -> path.getPath().equals(ZnodeTree.MAPS.path()))
                    .flatMap(
                        path -> stored.find(new VolumeName("any"), VolumeId.parse(path.getNode())))
                    .ifPresent(this::accept));
    cache.start();
  }

  private synchronized void accept(PartitionMap map) {
    PartitionMap before = maps.put(map.volume(), map);
    for (int number = 0; before != null && number < map.size(); number++) {
      for (ServerId server : before.entry(number).inSync()) {
        if (isDropped(server, map.entry(number))) {
          drops++;
          if (!excused.contains(server) && !removed.contains(server)) {
            findings.add(
                "a copy at " + server + " was dropped",
                "partition %d of %s: %s".formatted(number, map.volume(), map.entry(number)));
          }
        }
      }
    }
  }

  /** A copy that has moved to another server isn't dropped. */
  private static boolean isDropped(ServerId server, PartitionState now) {
    return !now.inSync().contains(server)
        && (now.replicas().contains(server) || now.inSync().size() < COPIES);
  }

  /** Allows the copies at a server to be dropped, until {@link #endExcuses}. */
  synchronized void excuse(String server) {
    excused.add(new ServerId(server));
  }

  synchronized void endExcuses() {
    excused.clear();
  }

  /** The copies at this server no longer count as in sync. */
  synchronized void noteRemoval(String server) {
    removed.add(new ServerId(server));
  }

  /** All drops so far, including the excused ones. */
  synchronized int drops() {
    return drops;
  }

  synchronized int volumes() {
    return maps.size();
  }

  /** The partitions that have too few copies in sync. */
  synchronized List<PartitionState> degraded() {
    return maps.values().stream()
        .flatMap(map -> map.entries().stream())
        .filter(
            entry -> entry.inSync().stream().filter(at -> !removed.contains(at)).count() < COPIES)
        .toList();
  }

  @Override
  public void close() {
    cache.close();
    zookeeper.close();
  }
}
