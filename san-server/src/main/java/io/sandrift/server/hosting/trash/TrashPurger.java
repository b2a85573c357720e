package io.sandrift.server.hosting.trash;

import io.sandrift.load.task.Rounds;
import io.sandrift.load.task.Worker;
import io.sandrift.server.store.StoreUsage;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.mirror.CatalogMirror;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges in the background, on the thread {@code trash}, which sleeps while nothing is deleted. The
 * first of the servers purges what has expired. Every server purges when its own store is nearly
 * full, or when its hosts' writes find no space.
 */
public final class TrashPurger implements VolumeListener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TrashPurger.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The most expired volumes in one round, so that waiting writes get their turn. */
  private static final int MOST_EXPIRED = 100;

  private final Trash trash;
  private final TrashSpace space;
  private final CatalogMirror mirror;
  private final Callable<StoreUsage> store;
  private final BooleanSupplier isFirst;
  private final InstantSource clock;
  private final Worker thread = new Worker("trash");
  private final Rounds rounds = thread.whileNeeded(PAUSE, this::round);

  /** How many volumes the next round may purge for space. Doubles while space stays short. */
  private int batch = 1;

  public TrashPurger(
      Trash trash,
      TrashSpace space,
      CatalogMirror mirror,
      Callable<StoreUsage> store,
      BooleanSupplier isFirst,
      InstantSource clock) {
    this.trash = trash;
    this.space = space;
    this.mirror = mirror;
    this.store = store;
    this.isFirst = isFirst;
    this.clock = clock;
  }

  public void start() {
    mirror.watch(this);
    mirror.watchLineages(lineage -> mirror.volumesOf(lineage.id()).forEach(this::added));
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

  /** Returns whether another round is needed. */
  boolean round() {
    try {
      makeRoom();
      if (isFirst.getAsBoolean()) {
        PurgeRules.expired(inTrash(), clock.instant()).stream()
            .limit(MOST_EXPIRED)
            .forEach(volume -> trash.purge(volume, "its time in the trash is over"));
        withoutLastSnapshot()
            .forEach(volume -> trash.purge(volume, "its last snapshot is deleted"));
      }
      return !inTrash().isEmpty() || !withoutLastSnapshot().isEmpty();
    } catch (CatalogException | LineageException e) {
      log.debug("The trash is purged later: {}", e.getMessage());
      return true;
    }
  }

  private void makeRoom() {
    Predicate<Volume> isInTheWay = space.takeRequests();
    // This is read first: bytes that are freed in between must not count as excess.
    long beingFreed = space.bytesBeingFreed();
    long stored = excessBytes();
    long excess = stored - beingFreed;
    if (space.isSettling() || (stored > 0 && excess <= 0)) {
      // Writes that still find no space ask again.
      return;
    }
    List<Volume> chosen =
        excess > 0
            ? PurgeRules.freeing(
                inTrash().stream().filter(space::isStoredHere).toList(),
                excess,
                space::bytesOf,
                batch)
            : List.of();
    if (chosen.isEmpty()) {
      chosen = inTrash().stream().filter(isInTheWay).limit(batch).toList();
    }
    for (Volume volume : chosen) {
      if (trash.purge(volume, "its space is needed")) {
        space.notePurgedForSpace(volume);
      }
    }
    batch = chosen.isEmpty() ? 1 : Math.min(2 * batch, PurgeRules.MOST_VOLUMES);
  }

  private long excessBytes() {
    try {
      return PurgeRules.excessBytes(store.call());
    } catch (Exception e) {
      log.debug("The store doesn't tell its space", e);
      return 0;
    }
  }

  private List<Volume> inTrash() {
    return PurgeRules.oldestFirst(mirror.deleted());
  }

  private List<Volume> withoutLastSnapshot() {
    return mirror.deleted().stream()
        .filter(
            volume ->
                !volume.isInTrash()
                    && !PurgeRules.hasSnapshots(mirror.lineage(volume.lineage()), volume))
        .toList();
  }

  @Override
  public void close() {
    thread.close();
  }
}
