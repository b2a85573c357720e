package io.sandrift.server.hosting;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background job that copies snapshots' data into independent clones. It runs on the first
 * server of the cluster, and gives each clone a few seconds in rotation. Progress is kept in each
 * clone's record, so another server can continue where a dead one stopped. Runs on the thread
 * {@code copies}, which sleeps while there is nothing to copy.
 */
public final class CloneCopier implements VolumeListener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CloneCopier.class);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration PAUSE_WITHOUT_PROGRESS = Duration.ofSeconds(2);

  private final InternalDisks disks;
  private final CatalogCache catalogCache;
  private final Snapshots snapshots;
  private final VolumeTransitions transitions;
  private final BooleanSupplier isFirst;
  private final Set<VolumeId> pending = ConcurrentHashMap.newKeySet();
  private final Worker thread;
  private volatile Duration pause = PAUSE;
  private final OnDemandTask rounds;

  public CloneCopier(
      InternalDisks disks,
      CatalogCache catalogCache,
      Snapshots snapshots,
      VolumeTransitions transitions,
      BooleanSupplier isFirst) {
    this.thread = new Worker("copies");
    this.rounds = thread.whileNeeded(() -> pause, this::runOnce);
    this.disks = disks;
    this.catalogCache = catalogCache;
    this.snapshots = snapshots;
    this.transitions = transitions;
    this.isFirst = isFirst;
  }

  public void start() {
    catalogCache.watch(this);
  }

  /** The snapshot that a copy reads; empty once that is deleted. Doesn't block. */
  public static Optional<SnapshotName> sourceOf(PendingCopy copy, CatalogCache catalogCache) {
    return pointOf(copy, catalogCache)
        .flatMap(
            point ->
                catalogCache
                    .volume(point.volume())
                    .map(volume -> new SnapshotName(volume.name(), point.name())));
  }

  private static Optional<SnapshotPoint> pointOf(PendingCopy copy, CatalogCache catalogCache) {
    return catalogCache
        .lineage(copy.lineage())
        .point(copy.point())
        .filter(point -> point.state() == SnapshotPoint.State.READY);
  }

  @Override
  public void added(Volume volume) {
    if (volume.isBeingCopied() && pending.add(volume.id())) {
      rounds.wake();
    }
  }

  @Override
  public void changed(Volume before, Volume now) {
    added(now);
  }

  @Override
  public void removed(Volume volume) {
    // The next round forgets it.
  }

  private boolean runOnce() {
    boolean hasAdvanced = false;
    for (VolumeId id : List.copyOf(pending)) {
      Volume clone = catalogCache.volume(id).orElse(null);
      PendingCopy copy = clone == null ? null : clone.status().copy();
      if (clone == null || copy == null) {
        pending.remove(id);
      } else if (isFirst.getAsBoolean() && !thread.isClosed()) {
        hasAdvanced |= advance(clone, copy);
      }
    }
    pause = hasAdvanced || pending.isEmpty() ? PAUSE : PAUSE_WITHOUT_PROGRESS;
    return !pending.isEmpty();
  }

  private boolean advance(Volume clone, PendingCopy known) {
    try {
      PendingCopy copy = known;
      if (!copy.hasCopiedAll()) {
        SnapshotPoint point = pointOf(copy, catalogCache).orElse(null);
        Volume origin = point == null ? null : catalogCache.volume(point.volume()).orElse(null);
        if (point == null || origin == null) {
          return false;
        }
        copy =
            new CloneCopyAttempt(disks, transitions, clone)
                .run(
                    origin,
                    point,
                    offset -> snapshots.changes(known.lineage(), known.point(), offset),
                    thread::isClosed);
      }
      if (copy.hasCopiedAll()) {
        propagateDamage(copy, clone);
        sweepSource(copy);
        transitions.changeCopy(clone, all -> null);
        log.info("Volume '{}' is copied from {}", clone.name(), clone.status().origin());
      }
      return true;
    } catch (VolumeRefusedException over) {
      return false;
    } catch (CatalogException | LineageException e) {
      report(clone, known, String.valueOf(e.getMessage()));
      return false;
    }
  }

  private void report(Volume clone, PendingCopy known, String trouble) {
    if (trouble.equals(known.trouble())) {
      return;
    }
    log.warn("The copy into volume '{}' will be tried again: {}", clone.name(), trouble);
    try {
      transitions.changeCopy(clone, copy -> copy.failedWith(trouble));
    } catch (CatalogException | VolumeRefusedException e) {
      log.debug("The copy's error can't be recorded: {}", e.getMessage());
    }
  }

  /** The source may have lost data since the copy began. */
  private void propagateDamage(PendingCopy copy, Volume clone) {
    Lineages lineages = snapshots.lineages();
    if (lineages
        .read(copy.lineage())
        .point(copy.point())
        .filter(point -> lineages.isDamaged(copy.lineage(), point))
        .isPresent()) {
      lineages.damage().markAll(clone.lineage());
    }
  }

  /**
   * Deletes the helper snapshot at once, so that whoever waits for the clone doesn't find its
   * helper snapshot.
   */
  private void sweepSource(PendingCopy copy) {
    for (Volume volume : catalogCache.volumesOf(copy.lineage())) {
      snapshots.holds().sweep(volume, point -> point.number() == copy.point());
    }
  }

  @Override
  public void close() {
    thread.close();
    thread.awaitEnd(Duration.ofSeconds(5));
  }
}
