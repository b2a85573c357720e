package io.sandrift.server.recovery;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.RestoreDetection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Checks quickly whether a ZooKeeper contradicts what a running server knows, before the server
 * connects to it. It blocks on a separate probe connection, and never on the disk or on the
 * server's own client.
 */
record CatalogProbe(ZooKeeper probe) {

  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);

  /** Returns how ZooKeeper contradicts what the server knows; empty if it doesn't. */
  Optional<String> contradiction(
      ClusterIdentity identity, ServerId self, ServerCounter counter, CatalogCopy.Newest newest)
      throws KeeperException, InterruptedException {
    QuorumSync.await(probe, SYNC_TIMEOUT);
    Optional<ChildData> told = find(CatalogPaths.OUTDATED);
    if (told.isPresent()) {
      return Optional.of(new String(told.get().getData(), StandardCharsets.UTF_8));
    }
    if (find(CatalogPaths.IDENTITY)
        .filter(znode -> Arrays.equals(znode.getData(), identity.encode()))
        .isEmpty()) {
      return Optional.of("ZooKeeper is empty, or its catalog was replaced");
    }
    if (RestoreDetection.RULES.isBehind(lastChangeAtOrAbove(newest.path()), newest.zxid())) {
      return Optional.of("ZooKeeper is older than the data");
    }
    return counter.compare(find(ServerCounter.path(self))) == RestoreDetection.Age.CURRENT
        ? Optional.empty()
        : Optional.of("this server's counters on its disk and in ZooKeeper differ");
  }

  /** A znode that was deleted since shows as a later change of its nearest ancestor. */
  private long lastChangeAtOrAbove(String path) throws KeeperException, InterruptedException {
    Stat znode = probe.exists(path, false);
    if (znode != null) {
      return SavedCatalog.lastChange(znode);
    }
    return path.equals("/") ? 0 : lastChangeAtOrAbove(ZKPaths.getPathAndNode(path).getPath());
  }

  private Optional<ChildData> find(String path) throws KeeperException, InterruptedException {
    try {
      Stat stat = new Stat();
      return Optional.of(new ChildData(path, stat, probe.getData(path, false, stat)));
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    }
  }
}
