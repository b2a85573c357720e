package io.sandrift.server.hosting.trash;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.lineage.LineageException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background task that purges volumes from the trash. The first server of the cluster purges
 * expired volumes. Every server purges volumes that take space on one of its disks that is nearly
 * full or has refused a write. Runs on the thread {@code trash}, which sleeps while nothing is
 * deleted.
 */
public final class TrashPurger implements VolumeListener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TrashPurger.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** A disk that has refused a write within this time may have writes waiting for it. */
  private static final Duration LATELY = Duration.ofSeconds(5);

  /**
   * The maximum number of expired volumes that one run purges, so that purging for waiting writes
   * isn't delayed.
   */
  private static final int MAX_EXPIRED = 100;

  private final Trash trash;
  private final TrashSpace space;
  private final CatalogCache catalogCache;
  private final Supplier<List<DiskFill>> disks;
  private final BooleanSupplier isFirst;
  private final InstantSource clock;
  private final Worker thread;
  private final OnDemandTask rounds;

  /** How many volumes the next round may purge for space. Doubles while space stays short. */
  private int batch = 1;

  public TrashPurger(
      Trash trash,
      TrashSpace space,
      CatalogCache catalogCache,
      Supplier<List<DiskFill>> disks,
      BooleanSupplier isFirst,
      InstantSource clock) {
    this.thread = new Worker("trash");
    this.rounds = thread.whileNeeded(PAUSE, this::runOnce);
    this.trash = trash;
    this.space = space;
    this.catalogCache = catalogCache;
    this.disks = disks;
    this.isFirst = isFirst;
    this.clock = clock;
  }

  public void start() {
    catalogCache.watch(this);
    catalogCache.watchLineages(
        lineage -> catalogCache.volumesOf(lineage.id()).forEach(this::added));
  }

  @Override
  public void added(Volume volume) {
    if (volume.isDeleted()) {
      rounds.wake();
    }
  }

  @Override
  public void changed(Volume before, Volume now) {
    added(now);
    if (now.isDeleted() && !now.isInTrash()) {
      removed(before);
    }
  }

  @Override
  public void removed(Volume volume) {
    if (volume.isInTrash()) {
      space.notePurged(volume);
    }
  }

  /** Tells whether the trash may soon give space back to a disk that has refused a write. */
  public CompletableFuture<Boolean> mayFreeSpace() {
    return thread.submit(
        () ->
            disks.get().stream()
                .filter(disk -> disk.hasRefusedWithin().test(LATELY) || excessBytes(disk) > 0)
                .anyMatch(disk -> space.isFreeing() || !trashOn(disk).isEmpty()));
  }

  /** Returns whether another round is needed. */
  boolean runOnce() {
    try {
      freeSpace();
      if (isFirst.getAsBoolean()) {
        PurgeRules.expired(inTrash(), clock.instant(), trash::platformOf).stream()
            .limit(MAX_EXPIRED)
            .forEach(volume -> trash.purge(volume, "its time in the trash is over"));
        withoutLastSnapshot()
            .forEach(volume -> trash.purge(volume, "its last snapshot is deleted"));
      }
      return catalogCache.deleted().stream().anyMatch(Volume::isInTrash)
          || !withoutLastSnapshot().isEmpty();
    } catch (CatalogException | LineageException e) {
      log.debug("The trash is purged later: {}", e.getMessage());
      return true;
    }
  }

  private void freeSpace() {
    Predicate<Volume> isInTheWay = space.takeRequests();
    if (space.isSettling()) {
      // Copies that still find no space ask again.
      return;
    }
    Set<Volume> chosen = new LinkedHashSet<>();
    boolean isWaiting = false;
    for (DiskFill disk : disks.get()) {
      // This is read first: bytes that are freed in between must not count as excess.
      long beingFreed = space.bytesBeingFreed(disk);
      long excess = excessBytes(disk);
      isWaiting |= excess > 0 && excess <= beingFreed;
      if (excess > beingFreed) {
        chosen.addAll(
            PurgeRules.freeing(
                trashOn(disk), excess - beingFreed, volume -> space.bytesOf(volume, disk), batch));
      }
    }
    if (chosen.isEmpty() && isWaiting) {
      return;
    }
    if (chosen.isEmpty()) {
      inTrash().stream().filter(isInTheWay).limit(batch).forEach(chosen::add);
    }
    for (Volume volume : chosen) {
      if (trash.purge(volume, "its space is needed")) {
        space.notePurgedForSpace(volume);
      }
    }
    batch = chosen.isEmpty() ? 1 : Math.min(2 * batch, PurgeRules.MAX_VOLUMES);
  }

  /** A disk that has just refused a write needs some space, unless it is reclaiming some. */
  private static long excessBytes(DiskFill disk) {
    StoreUsage usage = disk.usage().get();
    boolean isRefusing = usage.reclaiming() == 0 && disk.hasRefusedWithin().test(PAUSE);
    return Math.max(PurgeRules.excessBytes(usage), isRefusing ? 1 : 0);
  }

  private List<Volume> trashOn(DiskFill disk) {
    return inTrash().stream().filter(volume -> disk.has(volume.lineage())).toList();
  }

  private List<Volume> inTrash() {
    return trash.unheld(PurgeRules.oldestFirst(catalogCache.deleted()));
  }

  private List<Volume> withoutLastSnapshot() {
    return catalogCache.deleted().stream()
        .filter(
            volume ->
                !volume.isInTrash()
                    && !PurgeRules.hasSnapshots(catalogCache.lineage(volume.lineage()), volume))
        .toList();
  }

  @Override
  public void close() {
    thread.close();
  }
}
