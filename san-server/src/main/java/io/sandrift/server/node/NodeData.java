package io.sandrift.server.node;

import io.sandrift.server.balance.BalanceTable;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.hosting.SpaceRequests;
import io.sandrift.server.hosting.isolation.SplitWatch;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.recovery.CatalogGuard;
import io.sandrift.server.recovery.LegacyLineageMigration;
import io.sandrift.server.replication.LeaseSetting;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.SlowReplicas;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.partition.PartitionStateWriter;
import java.time.Clock;

/**
 * Creates and holds a server's data path: its disks, the replicas on them, and the {@link
 * CatalogGuard}, which keeps them from being used with a ZooKeeper that may have been restored from
 * a backup.
 *
 * @param load created this early in startup, because it must count the volumes' I/O from the start
 */
record NodeData(
    CatalogGuard guard,
    NodeDisks disks,
    OnlineVolumes online,
    SplitWatch splits,
    Replication replication,
    NodeLoad load,
    NodeSpace space,
    ServerDepartures departures,
    BalanceTable balance) {

  static NodeData open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeCatalog catalog,
      NodeAccess access,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    CatalogCache catalogCache = storage.catalogCache();
    CatalogGuard guard =
        parts.add(
            new CatalogGuard(
                storage.catalog().check(),
                catalogCache,
                new LegacyLineageMigration(
                    storage.directory().lineages(),
                    storage.zookeeper(),
                    catalog,
                    catalogCache,
                    clock),
                storage.store()::activity));
    NodeDisks disks = new NodeDisks(settings, storage, cluster, guard::saveChanges, parts);
    OnlineVolumes online =
        new OnlineVolumes(
            catalogCache,
            disks.open(),
            new SpaceRequests(new PeerRpc(cluster.peers().calls())),
            storage.late().idle::find);
    SplitWatch splits =
        parts.add(
            new SplitWatch(
                storage.self(),
                cluster.peers().calls(),
                storage.zookeeper(),
                new SplitWatch.Inputs(
                    cluster::servers,
                    online,
                    cluster.zones(),
                    () -> cluster.paths().narrowed() > 0,
                    () -> cluster.paths().view().flapsAt(storage.self()),
                    cluster.peers().links().stretch(),
                    settings.get(ServerSettings.REPLICATION_REBUILD_AFTER))));
    Replication replication =
        new Replication(
            storage.self(),
            disks.open(),
            new PartitionStateWriter(storage.zookeeper(), cluster.peers().replicas().loop()),
            disks.counters().addedTo(guard),
            new Replication.Peers(
                cluster.peers().replicas(),
                cluster.peers().calls(),
                cluster::servers,
                cluster.peers().links()::suspect,
                splits),
            LeaseSetting.isOn(settings.get(ServerSettings.REPLICATION_LEASE)),
            settings.get(ServerSettings.REPLICATION_UNSURE_WAIT),
            pacing(storage.late()));
    NodeLoad load =
        parts.add(new NodeLoad(settings, storage, disks.open(), cluster, access, online, clock));
    parts.add(replication).start();
    ServerDepartures departures =
        new ServerDepartures(load::isDraining, load::isRemoved, online::areAllAwayFrom);
    BalanceTable balance = parts.add(new BalanceTable(storage.zookeeper()));
    return new NodeData(
        guard,
        disks,
        online,
        splits,
        replication,
        load,
        NodeSpace.of(cluster, load, catalogCache),
        departures,
        balance);
  }

  /** Replication starts before the parts that pace it. */
  private static Replication.Pacing pacing(LateParts late) {
    return new Replication.Pacing(
        () -> late.resyncThrottle.find().orElse(ResyncThrottle.NONE),
        () -> late.balanceAgent.find().map(SlowReplicas.class::cast).orElse(SlowReplicas.NONE));
  }
}
