package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.volume.catalog.CatalogException;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;

/**
 * Whether the cluster keeps a second copy of each audit log, which it does unless an administrator
 * has turned that off. It is stored in ZooKeeper, so that it also holds for servers that join
 * later. Safe for all threads.
 */
public final class AuditCopySetting implements AutoCloseable {
  private static final int FORMAT = 1;
  private static final String KEY = "copy";
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);

  record Stored(boolean enabled) {}

  private final ZnodeTable<Stored> table;

  public AuditCopySetting(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.single(
            zookeeper,
            ZnodeTree.AUDIT.path(),
            KEY,
            ZnodeTable.Format.json(FORMAT, Stored.class, CatalogException::ofTable));
  }

  /** Reads the setting, and follows it from now on. */
  public void start() {
    table.start();
    table.awaitLoaded(LOAD_TIMEOUT);
  }

  /** Doesn't block. */
  public boolean isEnabled() {
    return table.cached(KEY).map(Stored::enabled).orElse(true);
  }

  /** Waits for ZooKeeper. */
  public void set(boolean enabled) {
    table.put(KEY, new Stored(enabled));
  }

  @Override
  public void close() {
    table.close();
  }
}
