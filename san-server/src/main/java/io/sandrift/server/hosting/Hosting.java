package io.sandrift.server.hosting;

import io.sandrift.load.task.ProcessorLag;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.ServedVolumes.Served;
import io.sandrift.server.hosting.fencing.LostLogins;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.index.Savings;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Serves the catalog's volumes at this server: presents them to hosts, opens them on demand, closes
 * them, and keeps up with changes to the catalog. This is the entry point of its package. Safe for
 * all threads.
 */
public final class Hosting implements ServedVolumes, AutoCloseable {

  /** Interval for comparing online volumes with the catalog; costs one small ZooKeeper request. */
  private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(10);

  /** Timeout for opening a volume; most initiators allow a login 15 s. */
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(12);

  /**
   * After this time, another server that has asked for a volume is told that the opening is still
   * queued. A primary that has just opened the volume waits for 3 s.
   */
  private static final Duration PEER_WAIT = Duration.ofSeconds(2);

  private final VolumeOpener opener;
  private final Disks disks;
  private final LunPresenter presentation;
  private final OnlineVolumes online;
  private final LineageLifecycle lineages;
  private final VolumeLifecycle lifecycle;
  private final CatalogFollower follower;
  private final OpeningQueue<OpenLineage> openings;

  /**
   * What the rest of the server does when a volume is presented, on the thread {@code volumes}.
   *
   * @param beforeEmpty runs before each empty volume that arrives after the start. It may block; if
   *     it throws, the volume is tried again
   * @param beforeClone the same for each clone or restored volume
   * @param onOnline called for each volume that becomes mountable
   */
  public record Hooks(
      Consumer<VolumeId> beforeEmpty, Runnable beforeClone, Consumer<Volume> onOnline) {}

  /**
   * @param online the registry that other code queries; empty until {@link #start}
   * @param keptOpen with more lineages than this, each is opened only when it is needed
   */
  public Hosting(
      VolumeOpener opener,
      VolumeCatalog catalog,
      CatalogCache catalogCache,
      VolumeTargets targets,
      OnlineVolumes online,
      Hooks hooks,
      int keptOpen) {
    this(opener, catalog, catalogCache, targets, online, hooks, RECONCILE_INTERVAL, keptOpen);
  }

  Hosting(
      VolumeOpener opener,
      VolumeCatalog catalog,
      CatalogCache catalogCache,
      LunPresenter presentation,
      OnlineVolumes online,
      Hooks hooks,
      Duration reconcileInterval,
      int keptOpen) {
    this.opener = opener;
    this.disks = opener.disks();
    this.presentation = presentation;
    this.online = online;
    DeletedVolumes deleted = new DeletedVolumes(disks, catalog);
    this.lineages = new LineageLifecycle(opener, catalog, online, deleted, keptOpen);
    this.lifecycle =
        new VolumeLifecycle(
            opener, lineages, presentation, online, hooks.onOnline(), this::openDisk);
    this.follower =
        new CatalogFollower(
            catalog, catalogCache, lifecycle, lineages, online, deleted, reconcileInterval, hooks);
    this.openings =
        new OpeningQueue<>(
            follower,
            new Worker("volume-opening", OpeningQueue.MAX_BATCH),
            OPEN_TIMEOUT,
            System::nanoTime,
            ProcessorLag.SYSTEM::stretch);
  }

  /**
   * Presents the catalog's volumes, frees those deleted while this server was down, and follows the
   * catalog from then on.
   *
   * @throws io.sandrift.volume.catalog.CatalogException if the catalog can't be read
   */
  public void start() {
    follower.start();
    if (!keepsAllOpen()) {
      follower.submit(
          () ->
              follower.runSequentially(
                  opener.withLogins(lineages.ids()).iterator(), lineages::forgetEarlierLogins));
    }
  }

  /** Opens a lineage that another server asks for. Before the start, it opens nothing. */
  public CompletableFuture<Void> openForPeer(VolumeId id) {
    return follower.hasStarted()
        ? open(id, Duration.ZERO, PEER_WAIT).thenAccept(opened -> {})
        : CompletableFuture.completedFuture(null);
  }

  /** Whether there are so few volumes that none is closed. */
  public boolean keepsAllOpen() {
    return lineages.keepsAllOpen();
  }

  /** Opens a lineage at this server if it is closed, and keeps it open for the given time. */
  public CompletableFuture<ClosableLineage> open(VolumeId id, Duration time) {
    return open(id, time, OPEN_TIMEOUT);
  }

  private CompletableFuture<ClosableLineage> open(VolumeId id, Duration time, Duration wait) {
    if (online.hasFailedToOpen(id)) {
      // The catalog follower retries on its own schedule.
      return CompletableFuture.failedFuture(
          new UnavailableException("the volume can't be opened; the server's log says why"));
    }
    return online
        .lineage(id)
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> openings.forServer(id, wait, () -> lineages.wake(id)))
        .thenApply(
            opened -> {
              opened.keepFor(time);
              return opened;
            });
  }

  /** Opens a volume at this server, whether it has a target or not. */
  CompletableFuture<OpenLun> openVolume(VolumeId id) {
    PublishedLun disk =
        online.find(id).orElseThrow(() -> new UnavailableException("the volume isn't online yet"));
    return follower.call(disk.volume().lineage(), () -> lifecycle.use(disk));
  }

  private CompletableFuture<?> openDisk(PublishedLun disk) {
    return openings.forLogin(disk, disk.volume().lineage(), () -> lifecycle.use(disk).lineage());
  }

  /** Makes a lineage durable at all its servers. */
  public CompletableFuture<IoStatus> flush(VolumeId lineage) {
    return online
        .find(lineage)
        .filter(disk -> !disk.volume().isDeleted())
        .or(() -> online.known().find(lineage).flatMap(known -> online.find(known.spec().name())))
        .filter(disk -> disk.opened().filter(OpenLun::use).isEmpty())
        .map(disk -> openDisk(disk).thenCompose(opened -> online.flush(lineage)))
        .orElseGet(() -> online.flush(lineage));
  }

  /**
   * Fences a volume's revoked logins, if its lineage is open. A lineage that is opened later reads
   * the valid logins itself.
   */
  public CompletableFuture<Void> fenceRevoked(VolumeId volume, LostLogins lost) {
    VolumeId id = online.find(volume).map(disk -> disk.volume().lineage()).orElse(volume);
    CompletableFuture<Void> quiet =
        follower
            .call(id, () -> online.hosted(id))
            .thenCompose(
                open ->
                    open.map(lost::fenceRevoked).orElse(CompletableFuture.completedFuture(null)));
    // The follower, too, may be waiting for the disk.
    return online.mapOf(id).filter(lost::isHungAndOutOfSync).isPresent()
        ? CompletableFuture.completedFuture(null)
        : quiet;
  }

  /** Completes when the openings that are in progress have finished. */
  public CompletableFuture<?> afterOpenings() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    follower.submit(() -> ended.complete(null));
    return ended;
  }

  /** Closes the logical units that have been unused for the given time. */
  public void closeUnusedDisks(Duration time) {
    follower.submit(() -> lifecycle.closeUnused(time));
  }

  /** Closes a lineage at this server; false if it is in use. */
  public CompletableFuture<Boolean> closeLineage(VolumeId id) {
    return follower.call(id, () -> lineages.close(id));
  }

  /** Stops following the catalog. Online volumes stay online until their sessions are ended. */
  @Override
  public void close() {
    follower.close();
    openings.close();
  }

  @Override
  public Served served(VolumeId id) {
    return online
        .find(id)
        .filter(disk -> disk.disk().hasTarget())
        .map(this::served)
        .orElseGet(() -> new Served(false, List.of(), disks.allocatedBytes(id), 0, Requests.NONE));
  }

  @Override
  public Served served(SnapshotName name) {
    return online.find(name).map(this::served).orElse(Served.NOT);
  }

  @Override
  public int sessions(Volume volume) {
    return online.find(volume.id()).flatMap(PublishedLun::opened).map(OpenLun::sessions).orElse(0);
  }

  @Override
  public long allocatedBytes(Volume volume) {
    return disks.allocatedBytes(volume.lineage());
  }

  @Override
  public long extentBytes(VolumeId id) {
    return disks.extentBytes(lineageOf(id));
  }

  @Override
  public Savings savings(VolumeId id) {
    return disks.savings(lineageOf(id));
  }

  private VolumeId lineageOf(VolumeId id) {
    return online.find(id).map(disk -> disk.volume().lineage()).orElse(id);
  }

  private Served served(PublishedLun disk) {
    Optional<OpenLun> open = disk.opened();
    return new Served(
        true,
        presentation.urls(disk.disk()),
        disks.allocatedBytes(disk.volume().lineage()),
        open.map(OpenLun::sessions).orElse(0),
        open.map(OpenLun::requests).orElse(Requests.NONE));
  }

  @Override
  public boolean awaitPublished(SnapshotName name, boolean isPublished, Duration timeout) {
    return online.awaitPublished(name, isPublished, timeout);
  }

  /**
   * Reads the volume of a target and its lineage, and presents any of their disks that are missing.
   * Fails if the volume can't be read or presented.
   */
  CompletableFuture<Void> catchUp(VolumeName target) {
    return follower.catchUp(target);
  }

  @Override
  public boolean awaitOnline(Volume volume, Duration timeout) {
    return online.awaitOnline(volume, timeout);
  }

  @Override
  public boolean awaitGone(VolumeId id, Duration timeout) {
    return online.awaitGone(id, timeout);
  }

  /**
   * Frees the local data of deleted volumes, after all earlier catalog changes.
   *
   * @return false if some data aren't freed yet
   */
  CompletableFuture<Boolean> freeDeleted(DeletionMarks marks) {
    return follower.freeDeleted(marks);
  }
}
