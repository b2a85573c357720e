package io.sandrift.server.hosting;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.UnreadableVolumeException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the volume catalog and the lineages (the volumes' trees of snapshots and clones) in
 * ZooKeeper, and applies each change at this server: it presents new volumes to hosts, updates
 * changed ones, and removes deleted ones. Changes are applied one at a time on the thread {@code
 * volumes}.
 *
 * <p>Hosts can't find a volume that isn't online, so nothing depends on a single attempt or
 * notification: {@link #reconcile} periodically compares this server with the catalog, and applies
 * missed changes.
 */
final class CatalogFollower implements VolumeListener, OpeningQueue.Owner, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(CatalogFollower.class);

  /** The delay before a volume is retried after ZooKeeper didn't answer. */
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

  private final VolumeCatalog catalog;
  private final CatalogCache catalogCache;
  private final VolumeLifecycle lifecycle;
  private final LineageLifecycle hosted;
  private final OnlineVolumes online;
  private final DeletedVolumes deleted;
  private final Duration reconcileInterval;
  private final Worker thread;

  private final Hosting.Hooks hooks;
  private volatile boolean hasStarted;

  // ---- Touched by the thread only.

  /** The keys of the volumes that could not be brought up to date the last time. */
  private final Set<VolumeName> failed = new HashSet<>();

  /** Volumes whose retry is scheduled. */
  private final Set<VolumeName> retried = new HashSet<>();

  /** Differences from the catalog found by the last check. */
  private Set<VolumeName> suspects = Set.of();

  /** The last catalog listing that matched the local state. */
  private long matchedListVersion = -1;

  CatalogFollower(
      VolumeCatalog catalog,
      CatalogCache catalogCache,
      VolumeLifecycle lifecycle,
      LineageLifecycle hosted,
      OnlineVolumes online,
      DeletedVolumes deleted,
      Duration reconcileInterval,
      Hosting.Hooks hooks) {
    this.hooks = hooks;
    this.thread = new Worker("volumes");
    this.catalog = catalog;
    this.catalogCache = catalogCache;
    this.lifecycle = lifecycle;
    this.hosted = hosted;
    this.online = online;
    this.deleted = deleted;
    this.reconcileInterval = reconcileInterval;
  }

  /** See {@link Hosting#start}. */
  void start() {
    matchedListVersion = catalog.listVersion();
    List<Volume> volumes = catalog.list();
    try {
      // Register all volumes first, since a lineage's spec depends on all of them.
      thread.submit(() -> volumes.forEach(hosted::register)).get();
      thread.submit(() -> volumes.forEach(this::update)).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while the volumes were presented", e);
    } catch (ExecutionException e) {
      throw new UnavailableException("the volumes can't be presented: " + e.getCause(), e);
    }
    deleted.freeAllBut(volumes.stream().map(Volume::lineage).collect(Collectors.toSet()));
    hasStarted = true;
    catalog.watch(this);
    catalogCache.watchLineages(this::lineageChanged);
    thread.every(reconcileInterval, this::reconcile);
  }

  /** Whether the volumes that existed at the start are presented. */
  boolean hasStarted() {
    return hasStarted;
  }

  @Override
  public void close() {
    thread.close();
  }

  /** Removes the volumes that were deleted between {@link #start}'s own listing and the watch. */
  @Override
  public void listed(Set<VolumeId> volumes) {
    submit(
        () ->
            hosted.volumes().stream()
                .filter(volume -> !volumes.contains(volume.id()))
                .forEach(this::end));
  }

  @Override
  public void added(Volume volume) {
    submit(() -> update(volume));
  }

  @Override
  public void changed(Volume before, Volume now) {
    submit(() -> update(now));
  }

  @Override
  public void removed(Volume volume) {
    submit(() -> end(volume));
  }

  /**
   * Updates the lineage's snapshot gate at once, and again on the thread, which may be opening the
   * lineage from an older state.
   */
  private void lineageChanged(Lineage lineage) {
    tellGate(lineage);
    submit(
        () -> {
          tellGate(lineage);
          hosted.volumesOf(lineage.id()).forEach(this::update);
        });
  }

  private void tellGate(Lineage lineage) {
    online.lineage(lineage.id()).ifPresent(open -> open.gates().snapshotGate().follow(lineage));
  }

  /** See {@link Hosting#catchUp}. */
  CompletableFuture<Void> catchUp(VolumeName target) {
    return CompletableFuture.runAsync(
        () -> {
          Volume volume = catalog.findByTarget(target).orElse(null);
          if (volume != null) {
            online
                .lineage(volume.lineage())
                .ifPresentOrElse(OpenLineage::catchUp, online.known()::catchUp);
            update(volume);
            if (failed.contains(volume.key())) {
              throw new UnavailableException("volume '" + volume.name() + "' isn't online yet");
            }
          }
        },
        thread);
  }

  /** See {@link Hosting#freeDeleted}. */
  CompletableFuture<Boolean> freeDeleted(DeletionMarks marks) {
    return CompletableFuture.supplyAsync(() -> deleted.freeMarked(marks, hosted.ids()), thread);
  }

  /**
   * Runs a task on the thread, after all changes received so far. If the task leaves the lineage
   * unopened, opening is retried.
   */
  <T> CompletableFuture<T> call(VolumeId lineage, Callable<T> work) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    submit(
        () -> {
          try {
            outcome.complete(work.call());
          } catch (Throwable e) {
            outcome.completeExceptionally(e);
            failedToOpen(lineage, e);
          }
        });
    return outcome;
  }

  @Override
  public boolean isOpen(VolumeId lineage) {
    return online.lineage(lineage).isPresent();
  }

  @Override
  public CompletableFuture<?> whenStarted(VolumeId lineage) {
    return online
        .lineage(lineage)
        .map(open -> open.replicas().whenStarted())
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  @Override
  public void failedToOpen(VolumeId lineage, Throwable cause) {
    if (online.hasFailedToOpen(lineage)) {
      hosted.volumesOf(lineage).forEach(volume -> hasFailed(volume, cause));
    }
  }

  /** Processes lineages one at a time, so that logins can run in between. */
  void runSequentially(Iterator<VolumeId> lineages, Consumer<VolumeId> work) {
    if (lineages.hasNext()) {
      submit(
          () -> {
            work.accept(lineages.next());
            runSequentially(lineages, work);
          });
    }
  }

  @Override
  public void submit(Runnable change) {
    thread.execute(change);
  }

  /**
   * Compares online volumes with the catalog, and repairs differences: failed volumes, and missed
   * creations and deletions.
   */
  private void reconcile() {
    hosted.removeEmptyLineages();
    try {
      long version = catalog.listVersion();
      if (version == matchedListVersion && failed.isEmpty()) {
        return;
      }
      Set<VolumeName> differing = version == matchedListVersion ? new HashSet<>() : compare();
      // For example, a volume that could not grow.
      differing.addAll(failed);
      // The notification of a recent change may still be on its way.
      Set<VolumeName> certain = new HashSet<>(differing);
      certain.retainAll(suspects);
      suspects = differing;
      if (differing.isEmpty()) {
        matchedListVersion = version;
      } else if (!certain.isEmpty()) {
        applyMissedChanges(certain);
      }
    } catch (CatalogException e) {
      log.debug("The volumes are compared with the catalog later: {}", e.getMessage());
    }
  }

  /**
   * Returns the keys for which this server and the catalog have different volumes, or only one of
   * them has a volume.
   */
  private Set<VolumeName> compare() {
    Map<VolumeName, VolumeId> here = new HashMap<>();
    online.all().forEach(volume -> here.put(volume.key(), volume.id()));
    Set<VolumeName> differing = new HashSet<>();
    Set<VolumeId> listed = listedIds();
    for (VolumeName name : catalog.keys()) {
      VolumeId known = here.remove(name);
      Volume there =
          known != null && listed.contains(known) ? null : read(name, catalog::findByKey);
      if (there != null && !there.id().equals(known)) {
        differing.add(name);
      }
    }
    differing.addAll(here.keySet());
    return differing;
  }

  /**
   * Lists all ids at once, which saves a request for each volume. Returns none if some record can't
   * be read.
   */
  private Set<VolumeId> listedIds() {
    try {
      return catalog.list().stream().map(Volume::id).collect(Collectors.toSet());
    } catch (CatalogException e) {
      return Set.of();
    }
  }

  /**
   * Null if there is no such volume, or its record can't be read, which must not keep other volumes
   * offline.
   */
  private @Nullable Volume read(VolumeName name, Function<VolumeName, Optional<Volume>> lookup) {
    try {
      return lookup.apply(name).orElse(null);
    } catch (UnreadableVolumeException e) {
      log.debug("Volume '{}' is left as it is: {}", name, e.getMessage());
      return null;
    }
  }

  private void applyMissedChanges(Set<VolumeName> differing) {
    Set<VolumeName> missed = new HashSet<>(differing);
    missed.removeAll(failed);
    for (VolumeName name : differing) {
      Volume volume = read(name, catalog::findByKey);
      if (volume == null) {
        failed.remove(name);
      } else {
        update(volume);
      }
    }
    // Deleted, and never online here.
    hosted.volumes().stream()
        .filter(volume -> online.find(volume.id()).isEmpty())
        .map(Volume::key)
        .filter(name -> !failed.contains(name))
        .forEach(missed::add);
    if (!missed.isEmpty()) {
      log.warn(
          "Missed ZooKeeper's notification of the creation or deletion of {}; reading all volumes again",
          missed);
      catalog.watch(this);
    }
  }

  private void update(Volume volume) {
    try {
      List<Volume> others = online.conflictingWith(volume);
      if (!others.isEmpty()) {
        if (current(volume).filter(now -> now.targetName().equals(volume.targetName())).isEmpty()) {
          // The notification is out of date.
          return;
        }
        others.forEach(this::withdrawConflicting);
      }
      if (hasStarted && arrivesWithData(volume)) {
        hooks.beforeClone().run();
      } else if (hasStarted && online.find(volume.id()).isEmpty()) {
        hooks.beforeEmpty().accept(volume.id());
      }
      lifecycle.bringUpToDate(volume);
      failed.remove(volume.key());
    } catch (Throwable e) {
      // Errors as well, such as a class that can't be loaded.
      hasFailed(volume, e);
    }
  }

  /**
   * Withdraws a volume whose key or target name now belongs to another volume, before the catalog's
   * notification arrives.
   */
  private void withdrawConflicting(Volume other) {
    current(other)
        .ifPresentOrElse(
            now -> {
              lifecycle.withdrawIfOutdated(now);
              submit(() -> current(other).ifPresent(this::update));
            },
            () -> end(other));
  }

  private Optional<Volume> current(Volume volume) {
    return catalog.findByKey(volume.key()).filter(now -> now.id().equals(volume.id()));
  }

  /** Whether it is a new or newly completed clone, or has just left the trash. */
  private boolean arrivesWithData(Volume volume) {
    int restores = volume.status().restores();
    return online
        .find(volume.id())
        .map(
            known ->
                known.volume().status().restores() < restores
                    || (known.volume().isBeingCopied() && !volume.isBeingCopied()))
        .orElse(volume.isClone() || restores > 0);
  }

  private void hasFailed(Volume volume, Throwable cause) {
    FaultHandler.reportIfBug("Presenting a volume", cause);
    boolean isFirstFailure = failed.add(volume.key());
    if (cause instanceof CatalogException) {
      log.warn("Volume '{}' isn't online yet: {}", volume.name(), cause.getMessage());
      retry(volume.key());
    } else if (isFirstFailure) {
      log.error("Volume '{}' can't be presented; it is tried again", volume.name(), cause);
    } else {
      log.debug("Volume '{}' still can't be presented", volume.name(), cause);
    }
  }

  private void retry(VolumeName name) {
    if (!retried.add(name)) {
      return;
    }
    thread.after(
        RETRY_AFTER,
        () -> {
          retried.remove(name);
          try {
            catalog.findByKey(name).ifPresent(this::update);
          } catch (CatalogException e) {
            retry(name);
          }
        });
  }

  private void end(Volume volume) {
    lifecycle.end(volume);
    failed.remove(volume.key());
    log.info("Volume '{}' is gone", volume.name());
  }
}
