package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.hosting.snapshot.CopyFiles.Kept;
import io.sandrift.server.hosting.snapshot.CopyFiles.State;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.LineageCopies;
import io.sandrift.volume.lineage.LineageCopy;
import io.sandrift.volume.mirror.CatalogMirror;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices lineages that went back in ZooKeeper. Going by one would show freed blocks in deleted
 * snapshots, write into later snapshots, and free later clones.
 *
 * <p>A start puts the newer state back before anything is opened; to servers that run, that is an
 * ordinary change. Where it can't, the lineage is neither opened nor collected here. Safe for all
 * threads that may wait.
 */
public final class RewindGuard implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RewindGuard.class);
  private static final Duration DELETIONS_KEPT = Duration.ofDays(90);
  private static final Duration RESTORE_TOLD = Duration.ofHours(1);

  /** Servers that start together restore the same lineage, and one of them wins. */
  private static final int ATTEMPTS = 5;

  private final CopyFiles files;
  private final CatalogMirror mirror;
  private final VolumeCatalog catalog;
  private final LineageCopies copies;
  private final InstantSource clock;
  private final Rechecks rechecks = new Rechecks(this::recheck);

  /**
   * The lineages that have a file, with the fingerprint of the state that is known to agree with
   * it.
   */
  private final Map<VolumeId, OptionalLong> checked = new ConcurrentHashMap<>();

  private final Map<VolumeId, String> obstacles = new ConcurrentSkipListMap<>();
  private final Set<String> restored = ConcurrentHashMap.newKeySet();
  private volatile Instant restoredAt = Instant.EPOCH;

  /**
   * @param directory inside the store's, so that the two are backed up together
   */
  public RewindGuard(
      Path directory,
      CuratorFramework zookeeper,
      VolumeCatalog catalog,
      CatalogMirror mirror,
      InstantSource clock) {
    this.files = new CopyFiles(directory);
    this.mirror = mirror;
    this.catalog = catalog;
    this.clock = clock;
    this.copies =
        new LineageCopies(
            zookeeper,
            catalog,
            id -> {
              mirror.catchUp();
              return mirror.volumesOf(id);
            });
  }

  /**
   * Restores what ZooKeeper lacks, and keeps copies from now on. Called once the mirror is loaded.
   *
   * @param beforeReturn called for each clone that is about to come back, without its access list
   * @throws CatalogException if the copies can't be listed
   */
  public void start(Consumer<Volume> beforeReturn) {
    try {
      files.ids().forEach(id -> checked.put(id, OptionalLong.empty()));
    } catch (IOException e) {
      throw new CatalogException("the store's copies of lineages can't be listed: " + e, e);
    }
    for (VolumeId id : List.copyOf(checked.keySet())) {
      try {
        load(id, beforeReturn);
      } catch (IOException | CatalogException | IllegalArgumentException e) {
        log.warn(
            "Lineage {} could not be compared with its copy or restored: {}", id, e.toString());
        rechecks.add(id);
      }
    }
    mirror.watch(rechecks);
    mirror.watchLineages(rechecks::changed);
  }

  private void load(VolumeId id, Consumer<Volume> beforeReturn) throws IOException {
    Kept kept = files.read(id).orElse(null);
    if (kept == null) {
      return;
    }
    Lineage lineage = mirror.lineage(id);
    List<Volume> volumes = mirror.volumesOf(id);
    if (kept.state() == State.DELETED && volumes.isEmpty()) {
      files.deleteIfOlder(id, clock.instant().minus(DELETIONS_KEPT));
    } else if (kept.state() == State.AGREED
        && kept.fingerprint() == fingerprint(lineage, volumes)) {
      checked.put(id, OptionalLong.of(kept.fingerprint()));
    } else if (kept.state() != State.AGREED || kept.version() >= lineage.version()) {
      restoreIfBehind(id, kept, beforeReturn);
      check(id);
    }
  }

  private void restoreIfBehind(VolumeId id, Kept kept, Consumer<Volume> beforeReturn) {
    for (int attempt = 1; ; attempt++) {
      LineageCopy present = copies.read(id);
      if (present.volumes().isEmpty() || Verdict.of(present, kept) != Verdict.BEHIND) {
        return;
      }
      try {
        copies.restore(present, LineageCopy.decode(kept.copy()), beforeReturn);
        List<String> names =
            copies.read(id).volumes().stream().map(volume -> volume.name().value()).toList();
        log.warn(
            "ZooKeeper had an older state of {}; this server has put the newer one back",
            Words.listed(names));
        restored.addAll(names);
        restoredAt = clock.instant();
        return;
      } catch (CatalogException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * @throws CatalogException if the lineage may not be served; a disk that takes no copy is no
   *     reason
   */
  public void beforeOpening(Lineage lineage) {
    try {
      beforeCollecting(lineage);
    } catch (UncheckedIOException e) {
      log.warn("No copy of lineage {} is kept: {}", lineage.id(), e.getMessage());
      requireNoObstacle(lineage.id());
    }
  }

  /**
   * Returns once this state of the lineage, or a later one, is on the disk.
   *
   * @throws CatalogException if nothing may be freed by it
   */
  public void beforeCollecting(Lineage lineage) {
    checkIfChanged(lineage);
    requireNoObstacle(lineage.id());
  }

  private void requireNoObstacle(VolumeId id) {
    String obstacle = obstacles.get(id);
    if (obstacle != null) {
      throw new CatalogException(obstacle);
    }
  }

  private void recheck(VolumeId id) {
    checkIfChanged(mirror.lineage(id));
  }

  private void checkIfChanged(Lineage lineage) {
    VolumeId id = lineage.id();
    boolean neverHadSnapshots = lineage.version() < 0 && !checked.containsKey(id);
    if (!neverHadSnapshots
        && !OptionalLong.of(fingerprint(lineage, mirror.volumesOf(id))).equals(checked.get(id))) {
      try {
        check(id);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Compares ZooKeeper's state with the file, and keeps it if it is the newer one. */
  private synchronized void check(VolumeId id) throws IOException {
    checked.put(id, OptionalLong.empty());
    LineageCopy present = copies.read(id);
    if (present.volumes().isEmpty()) {
      obstacles.remove(id);
      if (catalog.isDeleted(id)) {
        files.write(id, Kept.DELETED);
      }
      return;
    }
    Kept kept = files.read(id).orElse(null);
    String obstacle =
        kept == null ? "" : Verdict.of(present, kept).obstacle(present, kept, files.path(id));
    if (obstacle.isEmpty()) {
      obstacles.remove(id);
      long fingerprint = fingerprint(present.lineage(), present.volumes());
      files.write(
          id, new Kept(State.AGREED, present.lineage().version(), fingerprint, present.encode()));
      checked.put(id, OptionalLong.of(fingerprint));
      return;
    }
    if (!obstacle.equals(obstacles.put(id, obstacle))) {
      log.error("Lineage {} is neither opened nor collected: {}", id, obstacle);
    }
    if (kept != null && kept.state() == State.AGREED) {
      files.write(id, kept.disputed());
    }
  }

  /** Why lineages can't be opened here, one reason for each. Doesn't block. */
  public List<String> obstacles() {
    return List.copyOf(obstacles.values());
  }

  /** The volumes whose snapshots this server has put back in the last hour. Doesn't block. */
  public List<String> recentlyRestored() {
    return clock.instant().isBefore(restoredAt.plus(RESTORE_TOLD))
        ? List.copyOf(restored)
        : List.of();
  }

  /** Differs between states of a lineage, and is the same in every process. */
  private static long fingerprint(Lineage lineage, List<Volume> volumes) {
    return Stream.of(
            Stream.of((long) lineage.version(), lineage.number()),
            lineage.views().keySet().stream().sorted(),
            volumes.stream().map(Volume::sizeBytes))
        .flatMap(numbers -> numbers)
        .reduce(0L, (hash, number) -> (hash ^ number) * 0x9e3779b97f4a7c15L);
  }

  @Override
  public void close() {
    rechecks.close();
  }
}
