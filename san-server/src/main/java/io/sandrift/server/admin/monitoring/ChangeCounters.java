package io.sandrift.server.admin.monitoring;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.fault.FaultHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a change counter for each kind of cluster state in ZooKeeper, such as volumes or alerts, so
 * that the dashboard knows what to reload.
 *
 * <p>It uses watches and reads no data. The server watches the busy trees anyway, so this adds
 * almost no traffic. Safe for all threads; doesn't block.
 */
public final class ChangeCounters {
  private static final Logger log = LoggerFactory.getLogger(ChangeCounters.class);

  /** By the name of a tree beneath the root. */
  private static final Map<String, String> SUBJECTS =
      Map.ofEntries(
          Map.entry(ZnodeTree.VOLUMES.path(), "volumes"),
          Map.entry(ZnodeTree.IMPORTS.path(), "volumes"),
          Map.entry(ZnodeTree.DAMAGE.path(), "volumes"),
          Map.entry(ZnodeTree.MAPS.path(), "maps"),
          Map.entry(ZnodeTree.LINEAGES.path(), "snapshots"),
          Map.entry(ZnodeTree.SCHEDULES.path(), "schedules"),
          Map.entry(ZnodeTree.ACCESS.path(), "access"),
          Map.entry(ZnodeTree.SERVERS.path(), "servers"),
          Map.entry(ZnodeTree.DRAINING.path(), "servers"),
          Map.entry(ZnodeTree.POLICIES.path(), "policies"),
          Map.entry(ZnodeTree.INTAKES.path(), "policies"),
          Map.entry(ZnodeTree.REPARTITION.path(), "plans"),
          Map.entry(ZnodeTree.LIMITS.path(), "limits"),
          Map.entry(ZnodeTree.ALERTS.path(), "alerts"));

  private final CuratorFramework zookeeper;
  private final Supplier<CompletableFuture<Long>> sessions;
  private final Watcher watcher = this::onEvent;

  /** Guarded by this, like the session that has the watches. */
  private final Map<String, Long> counts = new HashMap<>();

  private @Nullable ZooKeeper watching;

  /**
   * @param sessions gives the stamp of the cluster's iSCSI sessions
   */
  public ChangeCounters(CuratorFramework zookeeper, Supplier<CompletableFuture<Long>> sessions) {
    this.zookeeper = zookeeper;
    this.sessions = sessions;
    SUBJECTS.values().forEach(subject -> counts.put(subject, 0L));
  }

  /** For each subject a number that differs after a change. The first call begins to count. */
  public CompletableFuture<Map<String, Long>> now() {
    Map<String, Long> stamps = counted();
    return sessions
        .get()
        .thenApply(
            stamp -> {
              stamps.put("sessions", stamp);
              return stamps;
            });
  }

  private synchronized Map<String, Long> counted() {
    try {
      ZooKeeper session = zookeeper.getZookeeperClient().getZooKeeper();
      if (session != watching && zookeeper.getZookeeperClient().isConnected()) {
        watching = session;
        countAll();
        for (String tree : SUBJECTS.keySet()) {
          session.addWatch(
              tree,
              watcher,
              AddWatchMode.PERSISTENT_RECURSIVE,
              (code, path, context) -> added(KeeperException.Code.get(code)),
              null);
        }
      }
    } catch (Exception e) {
      FaultHandler.reportIfBug("Counting changes", e);
      log.debug("Changes are counted once ZooKeeper answers", e);
    }
    return new TreeMap<>(counts);
  }

  private synchronized void added(KeeperException.Code outcome) {
    if (outcome != KeeperException.Code.OK) {
      watching = null;
    }
  }

  private synchronized void onEvent(WatchedEvent event) {
    if (event.getPath() == null) {
      countAll();
      return;
    }
    int end = event.getPath().indexOf('/', Ensemble.ROOT.length() + 1);
    String subject = SUBJECTS.get(end < 0 ? event.getPath() : event.getPath().substring(0, end));
    if (subject != null) {
      counts.merge(subject, 1L, Long::sum);
    }
  }

  /** Anything may have changed while the connection was down. */
  private void countAll() {
    counts.replaceAll((subject, count) -> count + 1);
  }
}
