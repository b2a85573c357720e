package io.sandrift.server.node;

import io.sandrift.load.ensemble.ConnectionGate;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.EnsembleException;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskLosses;
import io.sandrift.server.node.setup.DataDirectory;
import io.sandrift.server.node.setup.DataIdentity;
import io.sandrift.server.node.setup.DiskOwner;
import io.sandrift.server.node.setup.EmbeddedZooKeeper;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import org.apache.curator.framework.CuratorFramework;

/**
 * The first stage of server startup: locks the data directory, opens its store, and connects to
 * ZooKeeper.
 *
 * @param catalogCache the in-memory copy of the catalog, which is still loading
 * @param catalog how the data directory and ZooKeeper compare
 * @param late the parts of later stages that earlier ones call
 */
record StorageStage(
    DataDirectory directory,
    Disk disk,
    Ensemble ensemble,
    CuratorFramework zookeeper,
    CatalogCache catalogCache,
    StartupCatalogCheck catalog,
    LateParts late) {

  static StorageStage open(NodeSettings settings, ZooKeeperWait wait, CloseableStack parts)
      throws SetupException {
    Optional<DiskOwner> owner = DiskOwner.ofNewDataDirectory(settings);
    if (owner.isPresent()) {
      owner.get().requireDataMount(settings);
    }
    checkBeforeFirstWrite(settings, wait, owner.isPresent());
    DataDirectory directory =
        parts.add(
            DataDirectory.open(
                Path.of(settings.get(ServerSettings.DATA_DIR)),
                settings.get(ServerSettings.SERVER_ID),
                owner.map(DiskOwner::dataId).orElseGet(UUID::randomUUID)));
    // RocksDB's native library and ZooKeeper's log each take a while to load.
    CompletableFuture<Disk> opening =
        CompletableFuture.supplyAsync(() -> openDisk(settings, directory.store()));
    Ensemble ensemble;
    CuratorFramework zookeeper;
    CatalogCache catalogCache;
    LateParts late = new LateParts();
    ConnectionGate gate = new ConnectionGate(late.catalogCheck::find);
    try {
      ensemble = ensemble(settings, directory, parts);
      zookeeper = connect(settings, wait, ensemble, gate, directory, parts);
      catalogCache = parts.add(new CatalogCache(zookeeper));
    } finally {
      // Also when ZooKeeper failed, so that the disk is closed too.
      opening.handle((disk, failure) -> disk == null ? null : parts.add(disk)).join();
    }
    Disk disk = result(opening);
    StartupCatalogCheck catalog =
        StartupCatalogCheck.run(settings, directory, disk, zookeeper, catalogCache, parts);
    late.catalogCheck.set(catalog.check()::admits);
    return new StorageStage(directory, disk, ensemble, zookeeper, catalogCache, catalog, late);
  }

  /**
   * Records this server's lost writes, so that hosts are notified. Called before any volume is
   * opened.
   */
  void reportLoss(BiPredicate<VolumeId, Integer> isInDataDirectory) throws SetupException {
    try {
      new DiskLosses(self(), zookeeper, catalogCache, () -> {})
          .countLostWrites(disk, isInDataDirectory);
    } catch (IOException e) {
      throw new SetupException("the store in " + directory.store() + " can't be written: " + e, e);
    }
  }

  ExtentStore store() {
    return disk.store();
  }

  /** This server's id. */
  ServerId self() {
    return directory.serverId();
  }

  /** The session timeout that ZooKeeper has agreed to, which may be less than the setting. */
  Duration sessionTimeout() throws SetupException {
    try {
      return Duration.ofMillis(zookeeper.getZookeeperClient().getZooKeeper().getSessionTimeout());
    } catch (Exception e) {
      throw new SetupException("the connection to ZooKeeper is lost already: " + e, e);
    }
  }

  static StoreOptions storeOptions(NodeSettings settings) {
    return new StoreOptions(
        settings.get(ServerSettings.STORE_CAPACITY),
        settings.get(ServerSettings.STORE_RESERVE),
        settings.get(ServerSettings.STORE_IO_THREADS),
        settings.get(ServerSettings.STORE_FLUSH_TARGET));
  }

  private static Disk openDisk(NodeSettings settings, Path path) {
    try {
      return Disk.open(Disk.FIRST, path, storeOptions(settings));
    } catch (StoreException e) {
      throw new CompletionException(e);
    }
  }

  private static Disk result(CompletableFuture<Disk> opening) throws SetupException {
    try {
      return opening.join();
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new SetupException("the store can't be opened: " + cause.getMessage(), cause);
    }
  }

  private static Ensemble ensemble(
      NodeSettings settings, DataDirectory directory, CloseableStack parts) throws SetupException {
    if (!settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty()) {
      return ZooKeeperAccess.ofSettings(settings);
    }
    int port = settings.get(ServerSettings.ZOOKEEPER_EMBEDDED_PORT);
    EmbeddedZooKeeper inside = parts.add(EmbeddedZooKeeper.start(directory.zookeeper(), port));
    return ZooKeeperAccess.ofEmbedded(inside.connectString(), directory.zookeeperPassword());
  }

  private static CuratorFramework connect(
      NodeSettings settings,
      ZooKeeperWait wait,
      Ensemble ensemble,
      ConnectionGate gate,
      DataDirectory directory,
      CloseableStack parts)
      throws SetupException {
    CuratorFramework client =
        parts.add(ensemble.client(settings.get(ServerSettings.ZOOKEEPER_SESSION_TIMEOUT), gate));
    wait.connect(settings, ensemble, client);
    try {
      settle(ensemble, client, directory.zookeeperAccess());
    } catch (EnsembleException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    return client;
  }

  /** An empty directory may be the mount point of a missing disk, so a refusal must not fill it. */
  private static void checkBeforeFirstWrite(
      NodeSettings settings, ZooKeeperWait wait, boolean isKnownByItsDisks) throws SetupException {
    if (!DataDirectory.isNew(Path.of(settings.get(ServerSettings.DATA_DIR)))) {
      return;
    }
    FirstStartCheck.check(settings);
    if (settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty()) {
      return;
    }
    Ensemble ensemble = ZooKeeperAccess.ofSettings(settings);
    try (CuratorFramework client =
        ensemble.client(settings.get(ServerSettings.ZOOKEEPER_SESSION_TIMEOUT))) {
      wait.connect(settings, ensemble, client);
      ensemble.recheckAccess(client);
      if (!isKnownByItsDisks) {
        DataIdentity.requireMayBeginEmpty(client, settings);
      }
    } catch (EnsembleException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * @param note says with which settings this server has last checked all znodes' access lists
   */
  private static void settle(Ensemble ensemble, CuratorFramework client, Path note)
      throws EnsembleException, SetupException {
    byte[] access =
        (ensemble.identity() + (ensemble.isOpen() ? ", open\n" : "\n"))
            .getBytes(StandardCharsets.UTF_8);
    try {
      if (Files.exists(note) && Arrays.equals(Files.readAllBytes(note), access)) {
        ensemble.recheckAccess(client);
      } else {
        Files.deleteIfExists(note);
        ensemble.prepareAccess(client);
        Files.write(note, access);
      }
    } catch (IOException e) {
      throw new SetupException(
          note + " can't be used (" + e + "); check the disk, or delete the file", e);
    }
  }
}
