package io.sandrift.server.disks;

import io.sandrift.load.task.Worker;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.replication.FaultPoint;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.redundancy.PartitionHealth;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background work of a server that has added disks: it drives the {@link DiskMover},
 * completes the removal of disks, and assigns new replicas to disks. Safe for all threads.
 */
final class DiskUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(DiskUpkeep.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration BUSY_PAUSE = Duration.ofMillis(50);

  final MovableCopies copies;
  final DiskMover mover;

  private final Disks disks;
  private final DiskRegistry registry;
  private final DiskAdmissionCheck arrivals;
  private final OnlineVolumes volumes;
  private final DiskWatcher watcher;
  private final Object commands;
  private final DiskCatalogBackups spares;
  private final Worker moves;
  private final Worker placing;
  private final Set<VolumeId> unplaced = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** The erasures that have begun, by disk. Used by the mover's thread. */
  private final Map<Integer, CompletableFuture<?>> erasures = new HashMap<>();

  /** Guarded by this. */
  private CompletableFuture<Boolean> freeingSpace = CompletableFuture.completedFuture(false);

  private volatile Duration pause = PAUSE;

  /**
   * @param commands the lock that the administrators' commands hold
   */
  DiskUpkeep(
      DiskSetup setup,
      Disks disks,
      DiskRegistry registry,
      DiskAdmissionCheck arrivals,
      Hosting hosting,
      OnlineVolumes volumes,
      DiskWatcher watcher,
      Object commands) {
    this.moves = new Worker("disk-moves");
    this.placing = new Worker("disk-homes");
    this.disks = disks;
    this.registry = registry;
    this.arrivals = arrivals;
    this.volumes = volumes;
    this.watcher = watcher;
    this.commands = commands;
    this.spares =
        new DiskCatalogBackups(setup.server(), setup.catalogFile(), disks, watcher::mountOf);
    this.copies = new MovableCopies(setup.server(), disks, hosting, volumes, moves::isClosed);
    this.mover =
        new DiskMover(
            copies,
            arrivals::resign,
            registry,
            setup.rebuildAfter(),
            spares::save,
            System::nanoTime,
            LockSupport::parkNanos);
  }

  /** Starts the periodic work, once there is an added disk. May be called again. */
  void start(
      Function<VolumeId, List<PartitionHealth>> queryCopies,
      BooleanSupplier isInMaintenance,
      Supplier<BalanceMode> mode) {
    moves.execute(this::classifyNvmeDisks);
    if (disks.hasAdded() && !isStarted.getAndSet(true)) {
      volumes.known().watch(this::placeSoon);
      disks.onChange(() -> volumes.allHosted().forEach(volume -> placeSoon(volume.spec().id())));
      spares.start();
      moves
          .whileNeeded(
              () -> pause, () -> runOnce(queryCopies, isInMaintenance.getAsBoolean(), mode.get()))
          .wake();
    }
  }

  void retryNow() {
    moves.execute(mover::retryNow);
  }

  /** All who ask share one answer, since a long move may hold the thread. */
  synchronized CompletableFuture<Boolean> freeUpSpace() {
    if (isStarted.get() && freeingSpace.isDone()) {
      freeingSpace = moves.submit(mover::freeUpSpace);
    }
    return freeingSpace;
  }

  void stop(Duration timeout) {
    moves.close();
    placing.close();
    freeUpSpace().complete(false);
    moves.awaitEnd(timeout);
  }

  /** Saves the catalog on the added disks for the last time. */
  void closeSpares() {
    if (isStarted.get()) {
      spares.close();
    }
  }

  private boolean runOnce(
      Function<VolumeId, List<PartitionHealth>> queryCopies,
      boolean isInMaintenance,
      BalanceMode mode) {
    try {
      registry.settle();
      classifyNvmeDisks();
      for (DiskList.Entry entry : registry.list().disks()) {
        if (entry.use() == DiskList.Use.ABANDONED && hasInSyncCopies(entry.number())) {
          arrivals.withdraw(entry.number());
        }
      }
      pause = mover.runOnce(queryCopies, isInMaintenance, mode) ? BUSY_PAUSE : PAUSE;
      synchronized (commands) {
        forgetEmptied();
      }
      List.copyOf(unplaced).forEach(id -> placing.execute(() -> place(id)));
    } catch (CatalogException e) {
      LOG.debug("The disks wait for ZooKeeper: {}", e.getMessage());
    }
    return true;
  }

  /** Records the class of the NVMe disks that have none yet. Until then they count as SSDs. */
  void classifyNvmeDisks() {
    try {
      // Those with data come first, since the empty ones follow them.
      for (Disk disk :
          disks.takingCopies().stream()
              .filter(disks::isUnnamedNvme)
              .sorted(Comparator.comparing(each -> disks.isUnused(each.number())))
              .toList()) {
        List<KnownLineage> lineages = copies.lineages();
        Set<String> inUse = new HashSet<>(registry.namedClasses());
        lineages.forEach(known -> inUse.add(known.spec().diskClass()));
        registry.setClassIfAbsent(
            disk.number(), DiskClass.ofNvmeDisk(disks.isUnused(disk.number()), inUse));
      }
    } catch (CatalogException e) {
      LOG.debug("An NVMe disk gets its class later: {}", e.getMessage());
    }
  }

  /** Whether a disk holds any replica that counts as in sync. */
  private boolean hasInSyncCopies(int disk) {
    return copies.lineagesOn(disk).stream()
        .flatMap(
            id ->
                volumes
                    .mapOf(id)
                    .map(map -> copies.partitionsOn(disk, id, map, copies::isInSync))
                    .stream())
        .anyMatch(partitions -> !partitions.isEmpty());
  }

  private void forgetEmptied() {
    for (DiskList.Entry entry : registry.list().disks()) {
      int number = entry.number();
      boolean isLeaving = entry.use() == DiskList.Use.REMOVING || entry.use().isGivenUp();
      if (!isLeaving || !disks.isUnused(number)) {
        continue;
      }
      if (entry.use() == DiskList.Use.REMOVING) {
        if (mover.isSwept(number)) {
          beginErasing(number);
        }
      } else if (entry.use() == DiskList.Use.ABANDONED
          || erasures.computeIfAbsent(number, first -> erase(entry)).isDone()) {
        FaultPoint.reach(copies.self(), "disk-erased");
        registry.change(list -> list.without(number));
        erasures.remove(number);
        LOG.info("Disk {} is removed", entry.name());
      }
    }
  }

  /** Waits for a disk that doesn't work, which may be about to be opened after a restart. */
  private void beginErasing(int disk) {
    Path mount = watcher.mountOf(disk).filter(path -> disks.isWorking(disk)).orElse(null);
    if (mount != null) {
      registry.change(list -> list.erasing(disk, mount));
      FaultPoint.reach(copies.self(), "disk-given-up");
    }
  }

  /** The disk stays listed until this ends, so that it can't be added again meanwhile. */
  private CompletableFuture<?> erase(DiskList.Entry entry) {
    CompletableFuture<?> closed = watcher.close(entry.number());
    return watcher.onOwnThread(
        () -> {
          closed.join();
          try {
            NewDisks.erase(Path.of(entry.path()), entry.id());
          } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                "{} can't be erased; make a new file system on it: {}", entry.path(), e.toString());
          }
          return true;
        });
  }

  void placeSoon(VolumeId id) {
    if (unplaced.add(id)) {
      placing.execute(() -> place(id));
    }
  }

  private void place(VolumeId id) {
    if (!unplaced.remove(id)) {
      return;
    }
    boolean isPlaced = false;
    try {
      KnownLineage known = volumes.known().find(id).orElse(null);
      if (known != null) {
        disks.place(known.spec(), known.map().unpack());
      }
      isPlaced = known != null || disks.opened(id).isEmpty();
    } catch (StoreException | CatalogException | UncheckedIOException e) {
      LOG.debug("Volume {} gets its disks later: {}", id, e.toString());
    } finally {
      if (!isPlaced) {
        unplaced.add(id);
      }
    }
  }
}
