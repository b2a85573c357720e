package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CatalogFile;
import io.sandrift.server.recovery.CatalogPaths;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.ServerCounter;
import io.sandrift.server.recovery.ZnodeTrees;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code sandrift cluster recover} on a server that waits because ZooKeeper is empty or
 * outdated. It rebuilds the catalog from the copies that the waiting servers have saved on their
 * disks.
 */
public final class CatalogRebuild implements CatalogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogRebuild.class);
  private static final String LOCKS = ZnodeTree.RECOVERY_LOCK.path();

  private final CuratorFramework zookeeper;
  private final SavedCatalogReport own;
  private final String reason;
  private final Path directory;
  private final InstantSource clock;
  private final SavedCatalogReports reports;

  /**
   * @param directory where ZooKeeper's old contents are saved
   */
  public CatalogRebuild(
      CuratorFramework zookeeper,
      SavedCatalogReport own,
      String reason,
      Path directory,
      InstantSource clock) {
    this.zookeeper = zookeeper;
    this.own = own;
    this.reason = reason;
    this.directory = directory;
    this.clock = clock;
    this.reports = new SavedCatalogReports(zookeeper);
  }

  /**
   * Whether the server must keep waiting. If so, this keeps its report in ZooKeeper.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public synchronized boolean isNeeded() {
    if (Znodes.find(zookeeper, CatalogPaths.OUTDATED).isEmpty()) {
      return false;
    }
    if (!reports.has(own.server())) {
      reports.put(own);
    }
    return true;
  }

  @Override
  public RecoveryPreview preview(Set<ServerId> off) {
    return plan(off).outlook();
  }

  @Override
  public synchronized RecoveryPreview recover(
      Set<ServerId> off, Consumer<RecoveryPreview> approve) {
    String lock = lock();
    try {
      RecoveryPlan plan = plan(off);
      approve.accept(plan.outlook());
      Path before = saveOldCatalog();
      ZnodeTrees.asking(
          () -> {
            new CatalogWriter(zookeeper, lock).write(plan);
            return plan;
          });
      LOG.warn(
          "The catalog was rebuilt from the disks of {}. ZooKeeper's earlier contents are in {}",
          Words.listed(new TreeSet<>(plan.current())),
          before);
      return plan.outlook();
    } finally {
      unlock(lock);
    }
  }

  private RecoveryPlan plan(Set<ServerId> off) {
    ZnodeTrees.sync(zookeeper);
    if (!isNeeded()) {
      throw new UnavailableException(
          "the catalog has just been recovered, and this server is starting; repeat in a few seconds");
    }
    List<SavedCatalogReport> all = reports.all();
    Set<ServerId> registered =
        Znodes.children(zookeeper, Membership.SERVERS).stream()
            .map(ServerId::new)
            .collect(Collectors.toCollection(HashSet::new));
    all.forEach(report -> registered.remove(report.server()));
    return RecoveryPlan.of(
        reason,
        all,
        ServerCounter.readAll(zookeeper, ClusterIdentity.read(zookeeper)),
        registered,
        off,
        clock.instant());
  }

  private Path saveOldCatalog() {
    Path file = directory.resolve("zookeeper-before-" + clock.instant().getEpochSecond() + ".v1");
    try {
      Files.createDirectories(directory);
      new CatalogFile(file).write(SavedCatalog.read(zookeeper));
      return file;
    } catch (IOException e) {
      throw new UnavailableException(
          "ZooKeeper's contents can't be saved in " + file + " (" + e + "); ask another server", e);
    }
  }

  /** Each attempt has a znode of its own, so one whose session has ended can write nothing more. */
  private String lock() {
    String lock =
        ZnodeTrees.asking(
            () ->
                zookeeper
                    .create()
                    .creatingParentsIfNeeded()
                    .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
                    .forPath(LOCKS + "/" + own.server() + "."));
    for (String other : Znodes.children(zookeeper, LOCKS)) {
      if (!other.startsWith(own.server() + ".")) {
        unlock(lock);
        throw new UnavailableException(
            "another server is recovering the catalog; see 'sandrift cluster status' in a moment");
      }
    }
    return lock;
  }

  private void unlock(String lock) {
    try {
      zookeeper.delete().quietly().guaranteed().forPath(lock);
    } catch (Exception e) {
      LOG.debug("{} is deleted when ZooKeeper is back", lock, e);
    }
  }
}
