package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record in ZooKeeper of the audit logs that were lost with their data directories. A server
 * that runs again under its name answers every search, so only this record shows that its earlier
 * entries may be missing. A log's id is that of its data directory. Safe for all threads.
 */
public final class ReplacedLogs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedLogs.class);
  private static final int FORMAT = 1;
  private static final String KEY = "logs";

  /** The oldest replacements are forgotten beyond this. */
  static final int MAX_REPLACED = 1000;

  /**
   * A log that no longer exists at its server.
   *
   * @param log empty if the server ran a release that recorded no id
   * @param lastRan its entries are no newer than this
   */
  public record Replaced(String server, String log, Instant lastRan) {}

  /**
   * @param current the id of each server's log
   * @param replaced the oldest first
   */
  record Stored(Map<String, String> current, List<Replaced> replaced) {
    static final Stored NONE = new Stored(Map.of(), List.of());

    /** See {@link ReplacedLogs#start}. */
    Stored with(String server, String log, boolean isReplacement, Supplier<Instant> lastRan) {
      String before = current.getOrDefault(server, "");
      if (before.equals(log)) {
        return this;
      }
      Map<String, String> logs = new TreeMap<>(current);
      logs.put(server, log);
      List<Replaced> lost = new ArrayList<>(replaced);
      if (isReplacement || !before.isEmpty()) {
        lost.add(new Replaced(server, before, lastRan.get()));
      }
      return new Stored(
          logs, List.copyOf(lost.subList(Math.max(0, lost.size() - MAX_REPLACED), lost.size())));
    }
  }

  private final ServerId self;
  private final String ownLog;
  private final ZnodeTable<Stored> table;

  /**
   * @param ownLog the id of this server's log
   */
  public ReplacedLogs(CuratorFramework zookeeper, ServerId self, String ownLog) {
    this.self = self;
    this.ownLog = ownLog;
    this.table =
        ZnodeTable.single(
            zookeeper,
            ZnodeTree.AUDIT.path(),
            KEY,
            ZnodeTable.Format.json(FORMAT, Stored.class, CatalogException::ofTable));
  }

  /**
   * Records this server's log in place of any other that it had, and follows the record from now
   * on. Waits for ZooKeeper.
   *
   * @param isReplacement whether this start is known to replace a data directory
   * @param lastRan gives the time at which this server last ran before this start
   */
  public void start(boolean isReplacement, Supplier<Instant> lastRan) {
    table.start();
    try {
      table.update(
          KEY,
          before ->
              Optional.of(
                  before.orElse(Stored.NONE).with(self.value(), ownLog, isReplacement, lastRan)));
    } catch (CatalogException e) {
      LOG.warn("This server's audit log is recorded at its next start: {}", e.getMessage());
    }
  }

  String ownLog() {
    return ownLog;
  }

  /** The replaced logs that may have had entries since that time. Doesn't block. */
  public List<Replaced> since(Instant time) {
    return table.cached(KEY).orElse(Stored.NONE).replaced().stream()
        .filter(each -> !each.lastRan().isBefore(time))
        .toList();
  }

  @Override
  public void close() {
    table.close();
  }
}
