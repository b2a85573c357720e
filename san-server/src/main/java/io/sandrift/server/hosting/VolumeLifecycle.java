package io.sandrift.server.hosting;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.recovery.UnconfirmedCatalogException;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Applies a volume's state changes at this server: it brings the volume online, opens and closes
 * it, grows or renames it while in use, publishes its snapshots, follows rollbacks, and removes it
 * when it is deleted.
 *
 * <p>A volume in the trash stays among the online ones, so that its data are kept and repaired, but
 * it has no target. Runs on {@link CatalogFollower}'s thread.
 */
final class VolumeLifecycle {

  private static final Logger log = LoggerFactory.getLogger(VolumeLifecycle.class);

  /** How long the I/O of a withdrawn disk's sessions may take to end. */
  private static final Duration WITHDRAWAL_TIMEOUT = Duration.ofSeconds(10);

  private final VolumeOpener opener;
  private final LineageLifecycle lineages;
  private final LunPresenter presentation;
  private final OnlineVolumes online;
  private final Consumer<Volume> onOnline;
  private final Function<PublishedLun, CompletableFuture<?>> onDemand;

  VolumeLifecycle(
      VolumeOpener opener,
      LineageLifecycle lineages,
      LunPresenter presentation,
      OnlineVolumes online,
      Consumer<Volume> onOnline,
      Function<PublishedLun, CompletableFuture<?>> onDemand) {
    this.opener = opener;
    this.lineages = lineages;
    this.presentation = presentation;
    this.online = online;
    this.onOnline = onOnline;
    this.onDemand = onDemand;
  }

  /** Applies a volume's catalog and lineage state at this server. Blocks on ZooKeeper. */
  void bringUpToDate(Volume notified) throws StoreException {
    Volume volume = withdrawIfOutdated(notified);
    Lineage lineage = enter(volume);
    PublishedLun disk = online.find(volume.id()).orElse(null);
    if (disk == null) {
      disk = bringOnline(volume);
    }
    change(disk, volume);
    disk.follow(lineage);
    OpenLun open = disk.opened().orElse(null);
    if (open != null && open.followRollback()) {
      presentation.rolledBack(open);
      log.info("Volume '{}' was rolled back", volume.name());
    }
    followSnapshots(lineage, disk.volume());
  }

  /**
   * Ends a volume's targets and sessions if it was trashed, restored or completed since they began.
   *
   * @return the newest known state of the volume
   */
  Volume withdrawIfOutdated(Volume notified) {
    Volume volume = lineages.register(notified);
    Volume presented = online.find(volume.id()).map(PublishedLun::volume).orElse(volume);
    if (presented.isDeleted() != volume.isDeleted()
        || presented.isBeingCopied() != volume.isBeingCopied()
        || presented.status().restores() != volume.status().restores()
        || !presented.targetName().equals(volume.targetName())) {
      withdrawAll(volume).ifPresent(online::remove);
    }
    return volume;
  }

  /**
   * A volume that waits for other servers is presented without being opened. Its hosts are then
   * told to try again; after "target not found" they would stop retrying.
   */
  private Lineage enter(Volume volume) throws StoreException {
    try {
      return lineages.enter(volume);
    } catch (UnconfirmedCatalogException e) {
      if (online.find(volume.id()).isEmpty()) {
        publish(new PublishedLun(new LunSpec(volume, null), online.space()));
        tellOnline(volume);
      }
      throw e;
    }
  }

  private PublishedLun bringOnline(Volume volume) throws StoreException {
    PublishedLun disk = present(new LunSpec(volume, null));
    log.atLevel(lineages.keepsAllOpen() && disk.disk().hasTarget() ? Level.INFO : Level.DEBUG)
        .log("Volume '{}' ({}) is online", volume.name(), new ByteSize(volume.sizeBytes()));
    tellOnline(volume);
    return disk;
  }

  private void tellOnline(Volume volume) {
    if (new LunSpec(volume, null).hasTarget()) {
      onOnline.accept(volume);
    }
  }

  private void followSnapshots(Lineage lineage, Volume volume) throws StoreException {
    Set<SnapshotPoint> missing = new HashSet<>(lineage.snapshotsOf(volume.id()));
    missing.removeIf(point -> !point.isPublished() || volume.isUnusable());
    for (PublishedLun snapshot : online.snapshotsOf(volume.id())) {
      if (missing.remove(snapshot.disk().snapshot())) {
        change(snapshot, volume);
      } else {
        unpublish(snapshot);
      }
    }
    for (SnapshotPoint point : missing) {
      LunSpec disk = new LunSpec(volume, point);
      present(disk);
      log.info("Snapshot '{}' is published", disk.name());
    }
  }

  private PublishedLun present(LunSpec disk) throws StoreException {
    PublishedLun presented = new PublishedLun(disk, online.space());
    if (lineages.keepsAllOpen() && disk.hasTarget()) {
      open(presented);
    }
    publish(presented);
    return presented;
  }

  private void publish(PublishedLun disk) {
    if (disk.disk().hasTarget()) {
      presentation.present(disk, onDemand);
    }
    online.put(disk);
  }

  /**
   * Returns a requested disk, and opens it if necessary. May run in an {@link OpeningQueue}'s
   * batch.
   */
  OpenLun use(PublishedLun disk) throws StoreException {
    if (!online.contains(disk)) {
      throw new CatalogRefusedException("'" + disk.disk().name() + "' doesn't exist any more");
    }
    OpenLun open = disk.opened().filter(OpenLun::use).orElse(null);
    return open == null ? open(disk) : open;
  }

  private OpenLun open(PublishedLun disk) throws StoreException {
    OpenLun opened = opener.open(lineages.wake(disk.volume().lineage()), disk);
    try {
      presentation.opened(opened);
    } catch (Throwable e) {
      opened.close();
      throw e;
    }
    online.setOpen(disk, opened);
    return opened;
  }

  /** Closes the disks that have been unused for the given time. */
  void closeUnused(Duration time) {
    for (PublishedLun disk : online.openDisks()) {
      OpenLun open = disk.opened().orElseThrow();
      if (open.retireIfUnusedFor(time)) {
        presentation
            .closed(disk.disk())
            .thenRun(open::close)
            .exceptionally(FaultHandler::endOfChain);
        online.setOpen(disk, null);
      }
    }
  }

  private void close(PublishedLun disk) {
    disk.opened().ifPresent(OpenLun::close);
    online.setOpen(disk, null);
  }

  private void change(PublishedLun disk, Volume volume) {
    LunSpec before = disk.disk();
    if (volume.version() <= before.volume().version()) {
      return;
    }
    LunSpec now = new LunSpec(volume, before.snapshot());
    disk.opened().ifPresent(open -> open.grow(now.sizeBytes()));
    if (now.hasTarget()) {
      presentation.changed(before, now);
    }
    online.change(disk, now);
    if (!now.name().equals(before.name())) {
      // The name is the target's alias.
      publish(disk);
    }
    if (now.sizeBytes() > before.sizeBytes()) {
      log.info("Volume '{}' has grown to {}", now.name(), new ByteSize(now.sizeBytes()));
    }
  }

  /** Stops serving a deleted volume and its snapshots. */
  void end(Volume volume) {
    Optional<PublishedLun> disk = withdrawAll(volume);
    lineages.leave(volume);
    disk.ifPresent(online::remove);
  }

  /** Returns the volume's own disk, which still counts as online. */
  private Optional<PublishedLun> withdrawAll(Volume volume) {
    online.snapshotsOf(volume.id()).forEach(this::unpublish);
    Optional<PublishedLun> disk = online.find(volume.id());
    disk.ifPresent(this::withdraw);
    return disk;
  }

  private void unpublish(PublishedLun snapshot) {
    withdraw(snapshot);
    online.remove(snapshot);
    log.info("Snapshot '{}' is published no longer", snapshot.disk().name());
  }

  private void withdraw(PublishedLun disk) {
    try {
      presentation
          .withdraw(disk.disk())
          .orTimeout(WITHDRAWAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      // Primaries refuse any later I/O.
      log.warn(
          "I/O of '{}' is still in flight, although its target was removed", disk.disk().name());
    }
    close(disk);
  }
}
