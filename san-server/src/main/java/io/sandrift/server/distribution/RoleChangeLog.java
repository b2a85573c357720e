package io.sandrift.server.distribution;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's history of which servers became intake (the server that takes a service's new
 * clients) or master. One znode holds the last {@link #MAX_ENTRIES} entries and is changed by
 * compare-and-set, so the history outlives the servers in it. Thread-safe; only the given executor
 * waits for ZooKeeper.
 */
final class RoleChangeLog implements AutoCloseable {

  /** Keeps the znode far below its size limit. */
  static final int MAX_ENTRIES = 100;

  private static final Logger LOG = LoggerFactory.getLogger(RoleChangeLog.class);
  private static final String KEY = ZnodeTree.DESIGNATIONS.znodeName();

  private final Executor zookeeperExecutor;

  /** Newest first. */
  private final ZnodeTable<List<Assignment>> table;

  /**
   * @param zookeeperExecutor runs blocking ZooKeeper requests
   */
  RoleChangeLog(CuratorFramework zookeeper, Executor zookeeperExecutor) {
    this.zookeeperExecutor = zookeeperExecutor;
    this.table =
        ZnodeTable.single(
            zookeeper,
            Ensemble.ROOT,
            KEY,
            new ZnodeTable.Format<>(
                entries -> Json.bytes(new DistributionMessages.Assignments(entries)),
                znode ->
                    Json.read(znode.getData(), DistributionMessages.Assignments.class)
                        .assignments(),
                DistributionException::new));
  }

  void start() {
    table.start();
  }

  /** Records an entry for all servers, asynchronously. It is lost if ZooKeeper is unavailable. */
  void add(Assignment entry) {
    zookeeperExecutor.execute(() -> write(entry));
  }

  /** The last entries, newest first. */
  List<Assignment> newest(int maxEntries) {
    List<Assignment> all = table.cached(KEY).orElse(List.of());
    return all.subList(0, Math.min(maxEntries, all.size()));
  }

  @Override
  public void close() {
    table.close();
  }

  private void write(Assignment entry) {
    try {
      table.update(KEY, before -> Optional.of(with(entry, before.orElse(List.of()))));
    } catch (DistributionException e) {
      LOG.warn("Could not record '{}': {}", entry.reason(), e.getMessage());
    }
  }

  /**
   * Adds the entry unless it is already listed, which happens if the answer to an earlier attempt
   * was lost.
   */
  private static List<Assignment> with(Assignment entry, List<Assignment> before) {
    return before.contains(entry)
        ? before
        : Stream.concat(Stream.of(entry), before.stream()).limit(MAX_ENTRIES).toList();
  }
}
