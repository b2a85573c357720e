package io.sandrift.volume.repartition;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Stores the running and finished repartition plans in ZooKeeper, as {@code
 * /sandrift/repartition/<id>}, with an ephemeral report beneath for each server that makes moves. A
 * volume has one plan at a time. A record holds only the goal; the partition maps show the
 * progress.
 *
 * <p>Safe for all threads; blocks on ZooKeeper.
 */
public final class PlanRecords implements AutoCloseable {

  private static final String ROOT = ZnodeTree.REPARTITION.path();

  /** How many finished plans are kept. */
  static final int HISTORY = 50;

  /** The result of starting a plan. */
  public sealed interface Beginning {

    /** The plan is running. */
    record Begun(PlanRecord record) implements Beginning {}

    /** Another plan moves the same volumes. */
    record Busy(PlanRecord other) implements Beginning {}
  }

  private final CuratorFramework zookeeper;
  private final InstantSource clock;
  private final ZnodeTable<PlanRecord> stored;

  /** The watched table leaves finished plans out, because their moves would fill the heap. */
  private final ZnodeTable<PlanRecord> unfinished;

  /** The unfinished plans, by id. Precomputed, because it is read for each piece that is copied. */
  private volatile List<PlanRecord> cached = List.of();

  public PlanRecords(CuratorFramework zookeeper, InstantSource clock) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
    this.clock = Objects.requireNonNull(clock);
    this.unfinished = ZnodeTable.beneath(zookeeper, ROOT, format(PlanRecords::decodeUnfinished));
    this.stored = ZnodeTable.beneath(zookeeper, ROOT, format(PlanRecords::decode));
  }

  private static ZnodeTable.Format<PlanRecord> format(ZnodeTable.Decoder<PlanRecord> decoder) {
    return new ZnodeTable.Format<>(PlanRecordJson::encode, decoder, CatalogException::ofTable);
  }

  private static PlanRecord decode(ChildData znode) {
    return PlanRecordJson.decode(znode.getData(), znode.getStat().getVersion());
  }

  private static @Nullable PlanRecord decodeUnfinished(ChildData znode) {
    PlanRecord record = decode(znode);
    return record.state().isOver() ? null : record;
  }

  /**
   * Keeps a copy of the unfinished plans from now on, for {@link #cached}.
   *
   * @param onChange called after every change, on a thread of ZooKeeper's client; must not block
   */
  public void watch(Runnable onChange) {
    unfinished.onChange(
        id -> {
          cached =
              unfinished.cached().values().stream()
                  .sorted(Comparator.comparingLong(PlanRecord::id))
                  .toList();
          onChange.run();
        });
    unfinished.start();
  }

  /** The unfinished plans in this server's cache; needs {@link #watch}. */
  public List<PlanRecord> cached() {
    return cached;
  }

  /** Records a plan that is to run, unless one of its volumes has another plan. */
  public Beginning begin(Plan plan, long bytesPerSecond, String by) {
    return Znodes.retrying(
        "begin a plan",
        () -> {
          makeRoot();
          Stat stat = new Stat();
          byte[] counted = zookeeper.getData().storingStatIn(stat).forPath(ROOT);
          Optional<PlanRecord> other = conflictingWith(plan);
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
                      .forPath(path(id), PlanRecordJson.encodeNew(record)));
          forgetOldest();
          return new Beginning.Begun(record);
        });
  }

  /** A plan that isn't over, and moves one of the same volumes. */
  public Optional<PlanRecord> conflictingWith(Plan plan) {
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
    return Znodes.retrying(
        "list the plans",
        () -> {
          List<PlanRecord> records = new ArrayList<>();
          for (String child : children()) {
            stored.read(child).ifPresent(records::add);
          }
          records.sort(Comparator.comparingLong(PlanRecord::id).reversed());
          return records;
        });
  }

  public Optional<PlanRecord> find(long id) {
    return stored.read(Long.toString(id));
  }

  /**
   * Changes a record by compare-and-set.
   *
   * @param change gets the current record, and returns its argument to leave the record unchanged;
   *     may be called again after a concurrent change
   * @return the record as it is now; empty if there is none of that id
   */
  public Optional<PlanRecord> update(long id, UnaryOperator<PlanRecord> change) {
    return stored.update(Long.toString(id), found -> found.map(change));
  }

  /** Publishes this server's progress. The report vanishes when the server's session ends. */
  public void report(long id, MoveReport report) {
    String path = path(id) + "/" + report.server();
    Znodes.retrying(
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
    Znodes.retrying(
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
    return Znodes.retrying(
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
    unfinished.close();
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

  /** The planner's many plans don't displace those that an administrator may want to undo. */
  private void forgetOldest() throws Exception {
    Map<Boolean, List<PlanRecord>> kinds =
        list().stream()
            .filter(record -> record.state().isOver())
            .collect(Collectors.partitioningBy(record -> record.by().equals(PlanRecord.PLANNER)));
    for (List<PlanRecord> over : kinds.values()) {
      for (PlanRecord record : over.subList(Math.min(HISTORY, over.size()), over.size())) {
        zookeeper.delete().deletingChildrenIfNeeded().forPath(path(record.id()));
      }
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

  private static long number(byte[] data) {
    String text = new String(data, StandardCharsets.US_ASCII);
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  private static String path(long id) {
    return ROOT + "/" + id;
  }
}
