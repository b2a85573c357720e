package io.sandrift.server.node;

import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.LocalReplicaReports;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.ZoneQuery;
import io.sandrift.server.admin.snapshots.SnapshotSpaceCheck;
import io.sandrift.server.admin.volumes.CopyRaiser;
import io.sandrift.server.admin.volumes.CopySpaceQuery;
import io.sandrift.server.admin.volumes.ReplicaAdmission;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.net.path.PathWatch;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.partition.MissingDisk;
import java.time.Clock;
import java.util.HashSet;
import java.util.Set;

/**
 * Creates and holds the queries about this server and the cluster, such as status, usage and
 * redundancy, which the admin API and the background jobs share.
 */
record NodeQueries(
    NodeStatus status,
    ZooKeeperConnectionState link,
    PathWatch paths,
    PeerQueries questions,
    UsageQuery usage,
    RedundancyQuery redundancies,
    ZoneQuery zones,
    ReplicaAdmission admission,
    CopyRaiser copyRaiser,
    SnapshotSpaceCheck snapshotRoom) {

  static NodeQueries open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      BalancingStage balancing,
      NodeScrub scrub,
      Clock clock,
      CloseableStack parts) {
    NodeStatus status =
        new NodeStatus(
            volumes.data().disks().open(),
            volumes.data().online()::trashBytes,
            cluster.portals()::sessions,
            balancing.isolation()::isolationReason,
            scrub::problem,
            volumes.data().disks().service()::settledStatuses,
            storage.late().alerts::find);
    ZooKeeperConnectionState link =
        parts.add(
            new ZooKeeperConnectionState(
                storage.zookeeper(), storage.ensemble(), clock, System::nanoTime));
    PeerQueries questions = parts.add(new PeerQueries(cluster.peers().calls()));
    CatalogCache catalogCache = volumes.catalogCache();
    UsageQuery usageQuery =
        new UsageQuery(status, volumes.hosting(), catalogCache::volumes, questions);
    Distribution distribution = balancing.distribution();
    ReplicaAdmission admission =
        new ReplicaAdmission(
            status,
            () -> lastingServers(storage, distribution),
            distribution::isDraining,
            () -> volumes.data().disks().classes().at(cluster.servers()),
            settings.get(ServerSettings.VOLUME_REPLICAS));
    RedundancyQuery redundancies =
        new RedundancyQuery(
            status,
            catalogCache,
            volumes.data().online(),
            new LocalReplicaReports(
                storage.self(),
                volumes.data().online(),
                volumes.hosting(),
                volumes.data().replication(),
                () -> {
                  storage.store().checkFileSystem();
                  return !storage.store().health().isWorking();
                },
                volumes.data().disks().open(),
                volumes.data().balance()),
            new RedundancyQuery.Causes(
                distribution::isRemoved,
                distribution.maintenance()::ends,
                server -> cluster.paths().view().isBehindFault(server),
                volumes.data().splits()::split,
                volumes.data().guard()::adviceFor,
                balancing.reconciler()::servers,
                volumes.data().space()),
            questions,
            settings.get(ServerSettings.REPLICATION_REBUILD_AFTER));

    measure(volumes, cluster, redundancies);
    return new NodeQueries(
        status,
        link,
        cluster.paths(),
        questions,
        usageQuery,
        redundancies,
        new ZoneQuery(
            cluster.zones(),
            catalogCache,
            cluster::servers,
            new RosterZnodes(storage.zookeeper())::read),
        admission,
        parts.add(
            new CopyRaiser(
                volumes.catalog(),
                catalogCache::volumes,
                admission,
                new CopySpaceQuery(catalogCache::map, usageQuery::totals, usageQuery::spaceAt),
                redundancies::copiesInSync)),
        new SnapshotSpaceCheck(volumes.data().online(), usageQuery));
  }

  /**
   * The servers that hold data, and all others that have ever run, unless they are drained for
   * longer than a maintenance.
   */
  private static Set<ServerId> lastingServers(StorageStage storage, Distribution distribution) {
    Set<ServerId> servers = new HashSet<>(MissingDisk.without(storage.catalogCache().holders()));
    Set<ServerId> inMaintenance = distribution.maintenance().ends().keySet();
    Znodes.children(storage.zookeeper(), DeletionMarks.SERVERS).stream()
        .map(ServerId::new)
        .filter(server -> !distribution.isDraining(server) || inMaintenance.contains(server))
        .forEach(servers::add);
    return servers;
  }

  private static void measure(
      VolumeStage volumes, ClusterStage cluster, RedundancyQuery redundancies) {
    Measurements metrics = volumes.data().load().measurements();
    metrics.register(ServerMetrics.REPLICA_COPIED, volumes.data().replication()::copiedBytes);
    metrics.register(ServerMetrics.TAKEOVERS, volumes.data().replication()::takeovers);
    metrics.register(
        ServerMetrics.SERVERS_OFF_FOR_MAINTENANCE,
        () ->
            redundancies.maintenance().servers().stream()
                .filter(server -> !cluster.servers().contains(server))
                .count());
  }
}
