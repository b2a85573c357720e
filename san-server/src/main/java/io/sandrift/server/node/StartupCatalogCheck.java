package io.sandrift.server.node;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.MembershipException;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskCatalogBackups;
import io.sandrift.server.disks.DiskCounters;
import io.sandrift.server.disks.DiskLosses;
import io.sandrift.server.disks.DiskRegistry;
import io.sandrift.server.hosting.fencing.CacheMarkMigration;
import io.sandrift.server.node.setup.DataDirectory;
import io.sandrift.server.node.setup.DataIdentity;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.recovery.CatalogCheck;
import io.sandrift.server.recovery.CatalogFile;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.partition.MapMigration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The startup check that compares the data directory with the volume catalog in ZooKeeper, and its
 * result. It detects that one of the two was lost, or restored from a backup, before any stale data
 * can be served.
 *
 * @param outdated present if the server must wait for a catalog recovery; nothing has been started
 *     then
 * @param replacement describes what was lost, if this start has replaced the data directory
 * @param oldDisk describes the effect on the volumes, if the data directory was restored from an
 *     older copy
 */
record StartupCatalogCheck(
    CatalogCheck check,
    Optional<CatalogCheck.Result.OldCatalog> outdated,
    Optional<String> replacement,
    Optional<String> oldDisk) {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCatalogCheck.class);
  private static final int ATTEMPTS = 3;

  static StartupCatalogCheck run(
      NodeSettings settings,
      DataDirectory directory,
      Disk disk,
      CuratorFramework zookeeper,
      CatalogCache catalogCache,
      CloseableStack parts)
      throws SetupException {
    ServerId self = directory.serverId();
    ExtentStore store = disk.store();
    try {
      adoptSpareCatalogIfLost(settings, directory, zookeeper);
      CatalogCheck check =
          parts.add(
              new CatalogCheck(
                  zookeeper,
                  self,
                  directory.dataId(),
                  files(directory),
                  () -> !store.volumes().isEmpty()));
      CatalogCheck.Result result = compare(check);
      if (result instanceof CatalogCheck.Result.OldCatalog outdated) {
        return new StartupCatalogCheck(
            check, Optional.of(outdated), Optional.empty(), Optional.empty());
      }
      DataIdentity.requireNoOutdatedServer(zookeeper, self, settings);
      MapMigration.run(zookeeper);
      catalogCache.preload();
      Optional<String> replacement =
          DataIdentity.verify(zookeeper, self, directory.dataId(), settings);
      DataIdentity.noteVersion(zookeeper, self);
      CacheMarkMigration.run(zookeeper);
      Optional<String> whyOld =
          store.log().isDamaged()
              ? Optional.of(
                  "its data directory has a damaged write log, and may lack its last writes")
              : Optional.empty();
      if (result instanceof CatalogCheck.Result.OldDisk old) {
        DiskRegistry disks = new DiskRegistry(zookeeper, self, () -> {});
        DiskCounters counters = new DiskCounters(zookeeper, self, files(directory));
        if (counters.areAllUnknown()) {
          restoreDiskRecords(disks, check.saved(), settings, directory, catalogCache);
        }
        counters.distrustUnknown(disks);
        // An empty replacement is behind, too, but the operator has accepted its zeros.
        // Beside added disks, those would be holes in volumes that look intact.
        if (replacement.isEmpty() || !store.volumes().isEmpty() || disks.hasAddedDisks()) {
          whyOld = Optional.of(old.reason());
        }
      }
      Optional<String> oldDisk = Optional.empty();
      if (whyOld.isPresent()) {
        requireNotRunning(self, zookeeper);
        String effect =
            new DiskLosses(self, zookeeper, catalogCache, () -> {})
                .withdrawCopies(
                    disk, new DiskRegistry(zookeeper, self, () -> {})::mayBeOnFirstDisk);
        oldDisk =
            Optional.of("server " + self + " has started, but " + whyOld.get() + ": " + effect);
        LOG.warn("{}", oldDisk.get());
      }
      check.begin();
      return new StartupCatalogCheck(check, Optional.empty(), replacement, oldDisk);
    } catch (IOException e) {
      throw new SetupException(files(directory) + " can't be used (" + e + "); check the disk", e);
    } catch (CatalogException | MembershipException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Gives a new data directory the catalog from the added disks, if ZooKeeper has lost it too. The
   * comparison then makes the server wait for a catalog recovery.
   */
  private static void adoptSpareCatalogIfLost(
      NodeSettings settings, DataDirectory directory, CuratorFramework zookeeper)
      throws IOException {
    Path file = catalogFile(directory);
    if (Files.exists(file)
        || Znodes.find(zookeeper, DeletionMarks.SERVERS + "/" + directory.serverId()).isPresent()) {
      return;
    }
    Optional<SavedCatalog> spare =
        DiskCatalogBackups.newest(
                Path.of(settings.get(ServerSettings.STORE_DISKS)), directory.dataId())
            .filter(SavedCatalog::hasVolumes);
    if (spare.isPresent()) {
      LOG.warn(
          "The data directory is new, and ZooKeeper doesn't know this server; it uses the catalog from its disks");
      Files.createDirectories(files(directory));
      DurableFiles.syncName(files(directory));
      new CatalogFile(file).write(spare.get());
    }
  }

  /**
   * Restores the added disks' records from the saved catalogs. The spare catalog on those disks is
   * the newer one if the data directory is new, or was restored.
   */
  private static void restoreDiskRecords(
      DiskRegistry disks,
      SavedCatalog own,
      NodeSettings settings,
      DataDirectory directory,
      CatalogCache catalogCache)
      throws IOException {
    catalogCache.start();
    Path root = Path.of(settings.get(ServerSettings.STORE_DISKS));
    SavedCatalog spare =
        DiskCatalogBackups.newest(root, directory.dataId()).orElse(SavedCatalog.NONE);
    for (SavedCatalog saved : List.of(own, spare)) {
      disks.restoreFrom(saved, lineage -> catalogCache.map(lineage).isPresent());
    }
  }

  static Path catalogFile(DataDirectory directory) {
    return files(directory).resolve("catalog.v1");
  }

  /**
   * Refuses to start while the same server runs elsewhere. A restored backup that is tried out
   * beside the original must not remove the original from its in-sync sets.
   */
  private static void requireNotRunning(ServerId self, CuratorFramework zookeeper)
      throws SetupException {
    Duration session =
        Duration.ofMillis(zookeeper.getZookeeperClient().getLastNegotiatedSessionTimeoutMs());
    if (!Membership.awaitUnregistered(zookeeper, self, session.multipliedBy(2))) {
      throw new SetupException(
          "this data directory is an older copy of that of server "
              + self
              + ", which is running; stop that server first if this copy is to replace it");
    }
  }

  /** Inside the store's directory, so that the two are emptied, moved and restored together. */
  static Path files(DataDirectory directory) {
    return directory.store().resolve("catalog");
  }

  /**
   * Compares with retries, so that startup survives a ZooKeeper election, which drops all
   * connections.
   */
  private static CatalogCheck.Result compare(CatalogCheck check) {
    for (int attempt = 1; ; attempt++) {
      try {
        return check.atStart();
      } catch (CatalogException e) {
        if (attempt == ATTEMPTS || e.getCause() == null) {
          throw e;
        }
      }
    }
  }
}
