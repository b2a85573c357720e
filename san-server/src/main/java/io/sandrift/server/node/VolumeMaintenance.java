package io.sandrift.server.node;

import io.sandrift.server.disks.DiskCompression;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.snapshot.LocalLineageAccess;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.monitoring.clock.ClockComparison;
import io.sandrift.server.monitoring.clock.ClockWatch;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.recovery.CatalogGuard;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.repair.BlockRepairer;
import io.sandrift.server.replication.repair.CopyComparer;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.schedule.Schedules;

/**
 * Creates and holds the services that maintain online volumes: the trash, snapshots and their
 * schedules, scrubs, replica comparisons and compression.
 *
 * @param clock the wall clock, checked against the other servers; for everything that deletes or
 *     expires something by date
 */
record VolumeMaintenance(
    Trash trash,
    Snapshots snapshots,
    Schedules schedules,
    DiskScrubs scrubs,
    CopyComparer comparer,
    DiskCompression compression,
    ClockComparison clock) {

  static VolumeMaintenance start(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeCatalog catalog,
      NodeAccess access,
      NodeData data,
      Hosting hosting,
      ClockWatch clocks,
      CloseableStack parts) {
    NodeDisks disks = data.disks();
    OnlineVolumes online = data.online();
    CatalogGuard guard = data.guard();
    Replication replication = data.replication();

    clocks.start();
    ClockComparison checked = clocks.comparison();
    Trash trash = NodeTrash.start(settings, storage, cluster, data, access, checked, parts);
    Lineages lineages = new Lineages(storage.zookeeper(), checked);
    parts.add(lineages.damage()).start();
    Snapshots snapshots =
        parts.add(
            new Snapshots(
                storage.zookeeper(),
                catalog,
                new Holds(storage.catalogCache(), lineages),
                new LocalLineageAccess(
                    online,
                    disks.open(),
                    lineage -> guard.save(lineage).thenCompose(saved -> hosting.flush(lineage))),
                cluster.peers().calls(),
                trash::purgeOldestIn));
    snapshots.start(guard::beforeCollecting);
    DiskScrubs scrubs =
        parts.add(
            new DiskScrubs(
                disks.open(), store -> new BlockRepairer(store, online, replication, catalog)));
    Schedules schedules = parts.add(new Schedules(storage.zookeeper()));
    schedules.start();
    data.load()
        .measurements()
        .register(
            ServerMetrics.SCHEDULES_FAILING,
            () -> schedules.failing(checked.instant(), storage.catalogCache()::volume).size());

    CopyComparer comparer =
        parts.add(new CopyComparer(storage.self(), disks.open(), online, replication, catalog));
    CompressionPolicies policies = new CompressionPolicies(storage.catalogCache()::volumesOf);
    DiskCompression compression =
        new DiskCompression(storage.self(), disks.service(), disks.open(), policies::of);
    compression.start(settings.get(ServerSettings.STORE_COLD_AFTER));
    return new VolumeMaintenance(
        trash, snapshots, schedules, scrubs, comparer, compression, checked);
  }
}
