package io.sandrift.server.node;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.partition.MapMigration;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link MapMigration} in the background, which moves partition maps from their old place
 * in ZooKeeper, where servers up to 0.7 create them, to znodes of their own. Only the server whose
 * id sorts first ({@link Membership#isFirst}) does so, on the thread {@code maps}.
 */
final class MapUpgrade implements AutoCloseable {

  private static final Duration PAUSE = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(MapUpgrade.class);

  private final ServerId self;
  private final Membership membership;
  private final MapMigration migration;
  private final CatalogCache catalogCache;
  private final AtomicBoolean isMigrationRequested = new AtomicBoolean();
  private final Worker thread;
  private final OnDemandTask retries;

  MapUpgrade(StorageStage storage, ClusterStage cluster, VolumeStage volumes) {
    this.thread = new Worker("maps");
    this.self = storage.self();
    this.membership = cluster.membership();
    this.migration = new MapMigration(storage.zookeeper());
    this.catalogCache = volumes.catalogCache();
    this.retries =
        thread.whileNeeded(
            PAUSE,
            () -> {
              migrate();
              return !catalogCache.unmigrated().isEmpty();
            });
  }

  void start() {
    catalogCache.watchMaps(
        map -> {
          if (!map.isMigrated()) {
            requestMigration();
            retries.wake();
          }
        });
    retries.wake();
  }

  @Override
  public void close() {
    thread.close();
  }

  /** Runs the migration at once, because a new volume's first snapshot waits for it. */
  private void requestMigration() {
    if (!isMigrationRequested.getAndSet(true)) {
      thread.execute(this::migrate);
    }
  }

  private void migrate() {
    isMigrationRequested.set(false);
    try {
      if (membership.isFirst(self)) {
        migration.advance(catalogCache.unmigrated());
      }
    } catch (CatalogException e) {
      log.debug("Partition maps are migrated later: {}", e.getMessage());
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Migrating partition maps", e);
      log.warn("Partition maps can't be migrated", e);
    }
  }
}
