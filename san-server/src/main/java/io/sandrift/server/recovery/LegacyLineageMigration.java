package io.sandrift.server.recovery;

import io.sandrift.server.recovery.LegacyLineageFiles.Kept;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.LineageCopies;
import io.sandrift.volume.lineage.LineageCopy;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the files in {@code store/lineages}, where version 0.2.0 saved snapshots, clones and
 * rollbacks. They matter if ZooKeeper is restored before a server has saved the whole catalog. The
 * first start writes back what ZooKeeper lacks, and deletes the files. A file that conflicts with
 * ZooKeeper stays, and its lineage (a volume with its snapshots and clones) is neither opened nor
 * garbage-collected on this server. Safe for all threads.
 */
public final class LegacyLineageMigration {
  private static final Logger LOG = LoggerFactory.getLogger(LegacyLineageMigration.class);

  /** Servers that start together restore the same lineage, and one of them wins. */
  private static final int ATTEMPTS = 5;

  private final LegacyLineageFiles files;
  private final CatalogCache catalogCache;
  private final LineageCopies copies;
  private final InstantSource clock;
  private final Map<VolumeId, String> obstacles = new ConcurrentSkipListMap<>();
  private final Set<VolumeName> restored = ConcurrentHashMap.newKeySet();
  private volatile Instant restoredAt = Instant.EPOCH;

  public LegacyLineageMigration(
      Path directory,
      CuratorFramework zookeeper,
      VolumeCatalog catalog,
      CatalogCache catalogCache,
      InstantSource clock) {
    this.files = new LegacyLineageFiles(directory);
    this.catalogCache = catalogCache;
    this.clock = clock;
    this.copies =
        new LineageCopies(
            zookeeper,
            catalog,
            id -> {
              catalogCache.catchUp();
              return catalogCache.volumesOf(id);
            });
  }

  /**
   * @param beforeReturn called for each clone that is about to come back, without its access list
   * @param save saves the catalog on this server's disk, and says whether that worked
   * @throws CatalogException if ZooKeeper or the disk fails
   */
  void migrate(Consumer<Volume> beforeReturn, BooleanSupplier save) {
    try {
      List<VolumeId> settled = new ArrayList<>();
      for (VolumeId id : files.ids()) {
        Optional<Kept> kept = files.read(id);
        if (kept.isEmpty() || settle(id, kept.get(), beforeReturn)) {
          settled.add(id);
        }
      }
      if (!settled.isEmpty() && save.getAsBoolean()) {
        for (VolumeId id : settled) {
          Files.delete(files.path(id));
        }
      }
    } catch (IOException e) {
      throw new DamagedCatalogException("the store's copies of lineages can't be read: " + e, e);
    }
  }

  /** Returns whether ZooKeeper has all that the file knows. */
  private boolean settle(VolumeId id, Kept kept, Consumer<Volume> beforeReturn) throws IOException {
    if (catalogCache.volumesOf(id).isEmpty()) {
      return kept.state() == LegacyLineageFiles.State.DELETED;
    }
    LineageCopy present = restoreIfBehind(id, kept, beforeReturn);
    String obstacle = LineageVerdict.of(present, kept).obstacle(present, kept, files.path(id));
    if (obstacle.isEmpty()) {
      return true;
    }
    obstacles.put(id, obstacle);
    LOG.error("Lineage {} is neither opened nor collected: {}", id, obstacle);
    if (kept.state() == LegacyLineageFiles.State.AGREED) {
      files.write(id, kept.disputed());
    }
    return false;
  }

  /** Returns what ZooKeeper has afterwards. */
  private LineageCopy restoreIfBehind(VolumeId id, Kept kept, Consumer<Volume> beforeReturn) {
    for (int attempt = 1; ; attempt++) {
      LineageCopy present = copies.read(id);
      if (present.volumes().isEmpty()
          || LineageVerdict.of(present, kept) != LineageVerdict.BEHIND) {
        return present;
      }
      try {
        copies.restore(present, LineageCopy.decode(kept.copy()), beforeReturn);
        LineageCopy after = copies.read(id);
        after.volumes().forEach(volume -> restored.add(volume.name()));
        restoredAt = clock.instant();
        LOG.warn(
            "ZooKeeper had an older state of lineage {}; this server has put the newer one back",
            id);
        return after;
      } catch (CatalogException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  void requireNoObstacle(VolumeId id) {
    String obstacle = obstacles.get(id);
    if (obstacle != null) {
      throw new DamagedCatalogException(obstacle);
    }
  }

  /** Why lineages can't be opened here, one reason for each. */
  List<String> obstacles() {
    obstacles.keySet().removeIf(id -> catalogCache.volumesOf(id).isEmpty());
    return List.copyOf(obstacles.values());
  }

  Optional<String> restoredSince(Instant time) {
    return restoredAt.isAfter(time)
        ? Optional.of(
            "ZooKeeper was older than the data, and a server has put back the snapshots, clones and rollbacks of %s; check access lists and schedules, since clones come back closed"
                .formatted(Words.listed(restored)))
        : Optional.empty();
  }
}
