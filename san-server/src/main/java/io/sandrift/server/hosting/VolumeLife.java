package io.sandrift.server.hosting;

import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Point;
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
 * What happens to a volume at this server: it comes online, is opened and closed, changes while it
 * is in use, has snapshots published, is rolled back, and goes. On {@link VolumeFollower}'s thread.
 */
final class VolumeLife {

  private static final Logger log = LoggerFactory.getLogger(VolumeLife.class);

  /** How long the I/O of a withdrawn disk's sessions may take to end. */
  private static final Duration WITHDRAWAL_LIMIT = Duration.ofSeconds(10);

  private final VolumeOpener opener;
  private final LineageLife lineages;
  private final Presentation presentation;
  private final OnlineVolumes online;
  private final Consumer<Volume> onOnline;
  private final Function<OnlineDisk, CompletableFuture<?>> onDemand;

  VolumeLife(
      VolumeOpener opener,
      LineageLife lineages,
      Presentation presentation,
      OnlineVolumes online,
      Consumer<Volume> onOnline,
      Function<OnlineDisk, CompletableFuture<?>> onDemand) {
    this.opener = opener;
    this.lineages = lineages;
    this.presentation = presentation;
    this.online = online;
    this.onOnline = onOnline;
    this.onDemand = onDemand;
  }

  /** Applies a volume's catalog and lineage state at this server. Blocks on ZooKeeper. */
  void bringUpToDate(Volume volume) throws StoreException {
    Lineage lineage = lineages.enter(volume);
    OnlineDisk disk = online.find(volume.id()).orElse(null);
    if (disk == null) {
      disk = bringOnline(volume);
    }
    change(disk, volume);
    disk.follow(lineage);
    OpenDisk open = disk.opened().orElse(null);
    if (open != null && open.followRollback()) {
      presentation.rolledBack(open);
      log.info("Volume '{}' was rolled back", volume.name());
    }
    followSnapshots(lineage, disk.volume());
  }

  private OnlineDisk bringOnline(Volume volume) throws StoreException {
    OnlineDisk disk = present(new Disk(volume, null));
    log.atLevel(lineages.keepsAllOpen() ? Level.INFO : Level.DEBUG)
        .log("Volume '{}' ({}) is online", volume.name(), new ByteSize(volume.sizeBytes()));
    onOnline.accept(volume);
    return disk;
  }

  private void followSnapshots(Lineage lineage, Volume volume) throws StoreException {
    Set<Point> missing = new HashSet<>(lineage.snapshotsOf(volume.id()));
    missing.removeIf(point -> !point.isPublished());
    for (OnlineDisk snapshot : online.snapshotsOf(volume.id())) {
      if (missing.remove(snapshot.disk().snapshot())) {
        change(snapshot, volume);
      } else {
        unpublish(snapshot);
      }
    }
    for (Point point : missing) {
      Disk disk = new Disk(volume, point);
      present(disk);
      log.info("Snapshot '{}' is published", disk.name());
    }
  }

  private OnlineDisk present(Disk disk) throws StoreException {
    OnlineDisk presented = new OnlineDisk(disk);
    if (lineages.keepsAllOpen()) {
      open(presented);
    }
    presentation.present(presented, onDemand);
    online.put(presented);
    return presented;
  }

  /** A disk that somebody asks for, which is opened if it has to be. */
  OpenDisk use(OnlineDisk disk) throws StoreException {
    if (!online.contains(disk)) {
      throw new CatalogException("'" + disk.disk().name() + "' doesn't exist any more");
    }
    OpenDisk open = disk.opened().filter(OpenDisk::use).orElse(null);
    return open == null ? open(disk) : open;
  }

  private OpenDisk open(OnlineDisk disk) throws StoreException {
    OpenDisk opened = opener.open(lineages.wake(disk.volume().lineage()), disk);
    try {
      presentation.opened(opened);
    } catch (Throwable e) {
      opened.close();
      throw e;
    }
    online.setOpen(disk, opened);
    return opened;
  }

  /** Closes the disks that nobody has used for so long. */
  void closeUnused(Duration time) {
    for (OnlineDisk disk : online.openDisks()) {
      if (disk.opened().orElseThrow().retireIfUnusedFor(time)) {
        presentation.closed(disk.disk());
        close(disk);
      }
    }
  }

  private void close(OnlineDisk disk) {
    disk.opened().ifPresent(OpenDisk::close);
    online.setOpen(disk, null);
  }

  private void change(OnlineDisk disk, Volume volume) {
    Disk before = disk.disk();
    if (volume.version() <= before.volume().version()) {
      return;
    }
    Disk now = new Disk(volume, before.snapshot());
    disk.opened().ifPresent(open -> open.grow(now.sizeBytes()));
    presentation.changed(before, now);
    disk.become(now);
    online.put(disk);
    if (now.sizeBytes() > before.sizeBytes()) {
      log.info("Volume '{}' has grown to {}", now.name(), new ByteSize(now.sizeBytes()));
    }
  }

  /** It was deleted: neither it nor its snapshots are served any more. */
  void end(Volume volume) {
    online.snapshotsOf(volume.id()).forEach(this::unpublish);
    Optional<OnlineDisk> disk = online.find(volume.id());
    disk.ifPresent(this::withdraw);
    lineages.leave(volume);
    disk.ifPresent(online::remove);
  }

  private void unpublish(OnlineDisk snapshot) {
    withdraw(snapshot);
    online.remove(snapshot);
    log.info("Snapshot '{}' is published no longer", snapshot.disk().name());
  }

  private void withdraw(OnlineDisk disk) {
    try {
      presentation
          .withdraw(disk.disk())
          .orTimeout(WITHDRAWAL_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      // Owners refuse what comes later.
      log.warn("I/O of '{}' is still under way, though it was withdrawn", disk.disk().name());
    }
    close(disk);
  }
}
