package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plans in ZooKeeper: {@code /sandrift/repartition/<id>}, with an ephemeral report beneath for
 * each server that makes moves. A volume has one plan at a time. A record holds only the goal; the
 * partition maps show the progress.
 *
 * <p>Safe for all threads; blocks on ZooKeeper.
 */
public final class PlanRecords implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PlanRecords.class);

  private static final String ROOT = "/sandrift/repartition";

  /** How many finished plans are kept. */
  static final int HISTORY = 50;

  private static final int ATTEMPTS = 20;

  /** The result of starting a plan. */
  public sealed interface Beginning {

    /** The plan is running. */
    record Begun(PlanRecord record) implements Beginning {}

    /** Another plan moves the same volumes. */
    record Busy(PlanRecord other) implements Beginning {}
  }

  private final CuratorFramework zookeeper;
  private final InstantSource clock;
  private final CuratorCache cache;

  /** The cached unfinished plans, by path. Used only by the cache's thread. */
  private final Map<String, PlanRecord> notOver = new HashMap<>();

  /**
   * The same plans, sorted, for all threads. Precomputed, because the list is read for each piece
   * that is copied.
   */
  private volatile List<PlanRecord> cached = List.of();

  public PlanRecords(CuratorFramework zookeeper, InstantSource clock) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
    this.clock = Objects.requireNonNull(clock);
    this.cache = CuratorCache.build(zookeeper, ROOT);
  }

  /**
   * Keeps a copy of all records from now on, for {@link #cached}.
   *
   * @param onChange called after every change, on a thread of ZooKeeper's client; must not block
   */
  public void watch(Runnable onChange) {
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forAll(
                    (type, was, is) -> {
                      changed(was, is);
                      onChange.run();
                    })
                .build());
    cache.start();
  }

  /** The unfinished plans in this server's cache; needs {@link #watch}. */
  public List<PlanRecord> cached() {
    return cached;
  }

  private void changed(@Nullable ChildData was, @Nullable ChildData is) {
    String path = Objects.requireNonNull(is == null ? was : is).getPath();
    if (!isRecord(path)) {
      return;
    }
    notOver.remove(path);
    if (is != null && is.getData() != null) {
      try {
        PlanRecord record = PlanRecordJson.decode(is.getData(), is.getStat().getVersion());
        if (!record.state().isOver()) {
          notOver.put(path, record);
        }
      } catch (CatalogException e) {
        LOG.warn("Ignoring {}: {}", path, e.getMessage());
      }
    }
    cached = notOver.values().stream().sorted(Comparator.comparingLong(PlanRecord::id)).toList();
  }

  /** Records a plan that is to run, unless one of its volumes has another plan. */
  public Beginning begin(Plan plan, long bytesPerSecond, String by) {
    return retrying(
        "begin a plan",
        () -> {
          makeRoot();
          Stat stat = new Stat();
          byte[] counted = zookeeper.getData().storingStatIn(stat).forPath(ROOT);
          Optional<PlanRecord> other = inTheWayOf(plan);
          if (other.isPresent()) {
            return new Beginning.Busy(other.get());
          }
          long id = number(counted) + 1;
          PlanRecord record =
              new PlanRecord(
                  id, plan, PlanState.RUNNING, bytesPerSecond, by, clock.instant(), null, "", 0);
          // The root's version makes sure that no other plan was started since the list was
          // read.
          zookeeper
              .transaction()
              .forOperations(
                  zookeeper
                      .transactionOp()
                      .setData()
                      .withVersion(stat.getVersion())
                      .forPath(ROOT, Long.toString(id).getBytes(StandardCharsets.US_ASCII)),
                  zookeeper
                      .transactionOp()
                      .create()
                      .forPath(path(id), PlanRecordJson.encode(record)));
          forgetOldest();
          return new Beginning.Begun(record);
        });
  }

  /** A plan that isn't over, and moves one of the same volumes. */
  public Optional<PlanRecord> inTheWayOf(Plan plan) {
    Set<VolumeId> volumes = plan.moves().stream().map(Move::volumeId).collect(Collectors.toSet());
    return list().stream()
        .filter(record -> !record.state().isOver())
        .filter(
            record ->
                record.plan().moves().stream().map(Move::volumeId).anyMatch(volumes::contains))
        .findFirst();
  }

  /** All plans, the newest first. */
  public List<PlanRecord> list() {
    return retrying(
        "list the plans",
        () -> {
          List<PlanRecord> records = new ArrayList<>();
          for (String child : children()) {
            read(path(Long.parseLong(child))).ifPresent(records::add);
          }
          records.sort(Comparator.comparingLong(PlanRecord::id).reversed());
          return records;
        });
  }

  public Optional<PlanRecord> find(long id) {
    return retrying("read plan " + id, () -> read(path(id)));
  }

  /**
   * Changes a record by compare-and-set.
   *
   * @param change gets the current record, and returns its argument to leave the record unchanged;
   *     may be called again after a concurrent change
   * @return the record as it is now; empty if there is none of that id
   */
  public Optional<PlanRecord> update(long id, UnaryOperator<PlanRecord> change) {
    return retrying(
        "change plan " + id,
        () -> {
          Optional<PlanRecord> found = read(path(id));
          if (found.isEmpty()) {
            return found;
          }
          PlanRecord changed = change.apply(found.get());
          if (!changed.equals(found.get())) {
            zookeeper
                .setData()
                .withVersion(found.get().version())
                .forPath(path(id), PlanRecordJson.encode(changed));
          }
          return Optional.of(changed);
        });
  }

  /** Publishes this server's progress. The report vanishes when the server's session ends. */
  public void report(long id, MoveReport report) {
    String path = path(id) + "/" + report.server();
    retrying(
        "report on plan " + id,
        () -> {
          try {
            zookeeper.setData().forPath(path, PlanRecordJson.encode(report));
          } catch (KeeperException.NoNodeException e) {
            try {
              zookeeper
                  .create()
                  .withMode(CreateMode.EPHEMERAL)
                  .forPath(path, PlanRecordJson.encode(report));
            } catch (KeeperException.NoNodeException gone) {
              // The plan's znode is gone, so no report is needed.
            }
          }
          return true;
        });
  }

  /** Removes this server's report, once it does nothing more for the plan. */
  public void withdrawReport(long id, ServerId server) {
    retrying(
        "report on plan " + id,
        () -> {
          try {
            zookeeper.delete().forPath(path(id) + "/" + server);
          } catch (KeeperException.NoNodeException e) {
            // There was no report.
          }
          return true;
        });
  }

  /** Returns the servers' current reports for a plan, by id. */
  public List<MoveReport> reports(long id) {
    return retrying(
        "read the reports on plan " + id,
        () -> {
          List<MoveReport> reports = new ArrayList<>();
          try {
            for (String child : zookeeper.getChildren().forPath(path(id))) {
              try {
                reports.add(
                    PlanRecordJson.decodeReport(
                        zookeeper.getData().forPath(path(id) + "/" + child)));
              } catch (KeeperException.NoNodeException e) {
                // The report was withdrawn meanwhile.
              }
            }
          } catch (KeeperException.NoNodeException e) {
            return reports;
          }
          reports.sort(Comparator.comparing(MoveReport::server));
          return reports;
        });
  }

  @Override
  public void close() {
    cache.close();
  }

  private void makeRoot() throws Exception {
    try {
      zookeeper
          .create()
          .creatingParentsIfNeeded()
          .forPath(ROOT, "0".getBytes(StandardCharsets.US_ASCII));
    } catch (KeeperException.NodeExistsException e) {
      // The root exists already, as it does on every call but the first.
    }
  }

  private void forgetOldest() throws Exception {
    List<PlanRecord> over = list().stream().filter(record -> record.state().isOver()).toList();
    for (PlanRecord record : over.subList(Math.min(HISTORY, over.size()), over.size())) {
      zookeeper.delete().deletingChildrenIfNeeded().forPath(path(record.id()));
    }
  }

  private List<String> children() throws Exception {
    try {
      return zookeeper.getChildren().forPath(ROOT).stream()
          .filter(name -> name.matches("[0-9]{1,18}"))
          .toList();
    } catch (KeeperException.NoNodeException e) {
      return List.of();
    }
  }

  private Optional<PlanRecord> read(String path) throws Exception {
    Stat stat = new Stat();
    try {
      byte[] data = zookeeper.getData().storingStatIn(stat).forPath(path);
      return Optional.of(PlanRecordJson.decode(data, stat.getVersion()));
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    }
  }

  private static boolean isRecord(String path) {
    return path.length() > ROOT.length() && path.indexOf('/', ROOT.length() + 1) < 0;
  }

  private static long number(byte[] data) {
    String text = new String(data, StandardCharsets.US_ASCII);
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  private static String path(long id) {
    return ROOT + "/" + id;
  }

  private static <T> T retrying(String what, Callable<T> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return work.call();
      } catch (KeeperException.BadVersionException
          | KeeperException.NodeExistsException
          | KeeperException.NoNodeException e) {
        if (attempt == ATTEMPTS) {
          throw new CatalogException("could not " + what + ": others change it all the time", e);
        }
      } catch (CatalogException e) {
        throw e;
      } catch (Exception e) {
        if (e instanceof InterruptedException) {
          Thread.currentThread().interrupt();
        }
        throw new CatalogException(
            "could not " + what + " (" + e + "); check that ZooKeeper runs, then repeat", e);
      }
    }
  }
}
