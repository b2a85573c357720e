package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.balance.BalanceTable;
import io.sandrift.server.disks.DiskAdmissionCheck;
import io.sandrift.server.disks.DiskCounters;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.disks.DiskRefusal;
import io.sandrift.server.disks.DiskRegistry;
import io.sandrift.server.disks.DiskService;
import io.sandrift.server.disks.DiskSetup;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.replication.disks.DiskClasses;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.reconcile.Reconciler;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.placement.PlacementCandidates;
import io.sandrift.volume.space.ClusterSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and holds the components that manage this server's disks. The constructor sets up the
 * disks' ZooKeeper records and counters. {@link #start} opens the added disks later, because it
 * needs the components that host volumes.
 */
final class NodeDisks {

  private final ClusterDirectory machine;
  private final DiskSetup setup;
  private final StorageStage storage;
  private final DiskRegistry registry;
  private final DiskCounters counters;
  private final Disks open;
  private final DiskClasses classes;
  private final CompletableFuture<DiskService> service = new CompletableFuture<>();

  /** Called before replication starts, so that the disks are closed after it. */
  NodeDisks(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      Runnable saveCatalog,
      CloseableStack parts)
      throws SetupException {
    this.storage = storage;
    this.machine = ClusterDirectory.of(settings);
    this.setup =
        new DiskSetup(
            storage.catalog().check().identity().id(),
            storage.self(),
            storage.directory().dataId(),
            storage.directory().path(),
            StartupCatalogCheck.catalogFile(storage.directory()),
            Path.of(settings.get(ServerSettings.STORE_DISKS)).toAbsolutePath().normalize(),
            StorageStage.storeOptions(settings),
            settings.get(ServerSettings.REPLICATION_REBUILD_AFTER),
            () -> DiskKeys.exist(machine),
            storage.directory()::noteAddedDisks);
    try {
      this.registry = parts.add(new DiskRegistry(storage.zookeeper(), storage.self(), saveCatalog));
    } catch (CatalogException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    this.counters =
        new DiskCounters(
            storage.zookeeper(), storage.self(), StartupCatalogCheck.files(storage.directory()));
    LateParts late = storage.late();
    this.open =
        new Disks(
            storage.self(),
            storage.disk(),
            registry,
            (spec, map, all) -> late.diskClasses.get().suitable(spec, map, all),
            disk ->
                late.trash
                    .find()
                    .map(trash -> trash.bytesOn(disk.store()::allocatedBytes))
                    .orElse(0L));
    this.classes =
        parts.add(
            new DiskClasses(
                storage.self(),
                cluster::servers,
                open,
                cluster.peers().calls(),
                () -> late.reconciler.find().map(Reconciler::arrivingBytes).orElse(0L)));
    late.diskClasses.set(classes);
    parts.<AutoCloseable>add(
        () -> {
          if (service.isDone()) {
            service().closeDisks();
          }
          open.first().stop();
        });
  }

  /**
   * Opens the added disks, and counts what the data directory has lost. Called before any volume is
   * opened.
   */
  void start(Hosting hosting, OnlineVolumes online, BalanceTable balance, CloseableStack parts)
      throws SetupException {
    registry.start();
    classes.start(online.known());
    storage.reportLoss(registry::mayBeOnFirstDisk);
    DiskAdmissionCheck arrivals =
        new DiskAdmissionCheck(
            storage.self(),
            storage.zookeeper(),
            storage.catalogCache(),
            open,
            counters,
            hosting,
            online);
    service.complete(
        parts.add(
            new DiskService(
                setup,
                open,
                registry,
                counters,
                arrivals,
                hosting,
                online,
                clusterState(balance))));
    storage.late().trash.set(online.trash());
    service().openDisks();
    addFirstDisks();
  }

  private DiskService.ClusterState clusterState(BalanceTable balance) {
    LateParts late = storage.late();
    return new DiskService.ClusterState(
        balance::mode,
        lineage -> late.queries.get().redundancies().copiesOf(lineage),
        () -> late.distribution.get().maintenance().ends().containsKey(storage.self()),
        disk -> late.balanceAgent.find().map(agent -> agent.activity(disk)).orElse(Activity.NONE),
        balance::state);
  }

  /**
   * Adds a new server's disks during startup, because it gets replicas at once, and none of them
   * may land in the unencrypted data directory.
   */
  private void addFirstDisks() throws SetupException {
    Path file = machine.firstDisksFile();
    try {
      if (Files.exists(file)) {
        List<Path> mounts = Files.readAllLines(file).stream().map(Path::of).toList();
        service().add(mounts, false, null, false);
        service().drain(DiskList.DATA_DIRECTORY);
        Files.delete(file);
      }
    } catch (IOException | StoreException | DiskRefusal e) {
      throw new SetupException(
          "the first disks can't be added: %s. Fix that, or delete %s to start without them, and with a data directory that isn't encrypted"
              .formatted(e.getMessage(), file),
          e);
    }
  }

  Disks open() {
    return open;
  }

  DiskClasses classes() {
    return classes;
  }

  DiskCounters counters() {
    return counters;
  }

  /** Returns the disk service, which exists once {@link #start} has run. */
  DiskService service() {
    return service.join();
  }

  PlacementCandidates candidates(
      Map<ServerId, Double> weights, Set<ServerId> slow, ClusterSpace space) {
    return PlacementCandidates.of(
        weights,
        !registry.ofAllServers().isEmpty(),
        slow,
        classes.spaceOf(weights.keySet()),
        space);
  }

  /** Adds the metrics of each disk. */
  Measurements addTo(Measurements page) {
    for (DiskView disk : service().statuses()) {
      page.register(ServerMetrics.DISK_WORKING, disk.name(), () -> disk.lacksCopies() ? 0 : 1);
      page.register(ServerMetrics.DISK_USED, disk.name(), disk::usedBytes);
      page.register(ServerMetrics.DISK_CAPACITY, disk.name(), disk::capacityBytes);
      page.register(ServerMetrics.DISK_WAIT, disk.name(), () -> disk.waitMillis() / 1000);
      page.register(ServerMetrics.DISK_SLOW, disk.name(), () -> disk.slow() == null ? 0 : 1);
    }
    for (DiskList.Entry entry : service().entries()) {
      open.find(entry.number())
          .ifPresent(
              disk -> {
                page.register(
                    ServerMetrics.DISK_MARK_WAITS, entry.name(), disk.ledger()::markWaits);
                Savings savings = disk.store().compression().savings();
                page.register(ServerMetrics.DISK_COMPRESSED, entry.name(), savings::storedBytes);
                page.register(ServerMetrics.DISK_SAVED, entry.name(), savings::savedBytes);
              });
    }
    for (WritePath way : WritePath.values()) {
      page.register(
          ServerMetrics.DISK_WRITES, way.name().toLowerCase(Locale.ROOT), () -> open.writes(way));
    }
    return page;
  }
}
