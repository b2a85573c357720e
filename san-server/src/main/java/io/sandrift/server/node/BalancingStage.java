package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.DistributionLimits;
import io.sandrift.server.hosting.isolation.IsolationWatch;
import io.sandrift.server.hosting.isolation.PeerProbes;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.replication.reconcile.FreeSpace;
import io.sandrift.server.replication.reconcile.Reconciler;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.repartition.PlanRecords;
import java.time.Clock;
import java.util.Set;

/**
 * The fourth stage of server startup: creates the components for replica placement, repartitioning
 * and client distribution. They begin to act once this server has registered as a cluster member.
 */
record BalancingStage(
    Repartitioner repartitioner,
    Reconciler reconciler,
    Distribution distribution,
    IsolationWatch isolation,
    NodeClusterView view,
    NodeBalance data) {

  static BalancingStage open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    NodeLoad load = volumes.data().load();
    Distribution distribution =
        parts.add(
            new Distribution(
                new NodeDistribution(
                    storage.self(), cluster, load, volumes.access(), volumes.data().online()),
                cluster.portals().targets(),
                storage.zookeeper(),
                cluster.peers().calls(),
                limits(settings),
                clock,
                volumes.upkeep().clock(),
                NodeBalance.hostListener(volumes.access(), storage.late())));
    NodeClusterView view = NodeClusterView.of(cluster, volumes, distribution);
    NodeStoreSpace store =
        new NodeStoreSpace(volumes.data().disks().open(), volumes.data().online()::trashBytes);
    Repartitioner repartitioner =
        parts.add(
            new Repartitioner(
                new Repartitioner.Local(storage.self(), volumes.data().online(), store),
                volumes.catalog(),
                new PartitionMaps(storage.zookeeper()),
                new PlanRecords(storage.zookeeper(), clock),
                new Repartitioner.Servers(
                    cluster.peers().bulk(),
                    cluster.membership()::members,
                    load,
                    distribution::takesNoSessions,
                    view.disks().classes()::lacking,
                    load::slowdown),
                volumes.catalogCache(),
                clock));
    storage.late().resyncThrottle.set(repartitioner.resyncPace());

    Reconciler reconciler =
        parts.add(
            new Reconciler(
                new Reconciler.Local(
                    storage.self(),
                    () ->
                        storage.store().health().isWorking()
                            ? store.forReplicas(
                                storage.self(),
                                volumes.data().space(),
                                volumes.data().disks().service().rebuildingBytes())
                            : FreeSpace.NONE,
                    volumes.idle()::follow),
                volumes.data().online(),
                view,
                volumes.data().replication(),
                cluster.peers().calls(),
                repartitioner.orders(),
                settings.get(ServerSettings.REPLICATION_REBUILD_AFTER)));
    storage.late().reconciler.set(reconciler);
    reconciler.listen();
    repartitioner.listen();

    cluster.onMembersChanged(reconciler::wake);
    Set<ServerId> self = Set.of(storage.self());
    IsolationWatch isolation =
        parts.add(
            new IsolationWatch(
                storage.self(),
                cluster::servers,
                new PeerProbes(storage.self(), cluster.peers().calls(), storage.zookeeper()),
                volumes.data().online(),
                cluster.portals().server(),
                volumes.data().splits(),
                storage.store().health(),
                () ->
                    cluster.membership().members().size() <= 1
                        && self.containsAll(volumes.catalogCache().holders())));
    cluster.onMembersChanged(isolation::wake);
    volumes.catalogCache().watchMaps(map -> isolation.wake());
    NodeBalance data =
        NodeBalance.open(storage, cluster, volumes, view, repartitioner, clock, parts);
    volumes.data().balance().onChange(reconciler::wake);
    return new BalancingStage(repartitioner, reconciler, distribution, isolation, view, data);
  }

  private static DistributionLimits limits(NodeSettings settings) {
    return new DistributionLimits(
        settings.get(ServerSettings.DISTRIBUTION_MASTER_ANSWER),
        settings.get(ServerSettings.DISTRIBUTION_RESERVATION),
        settings.get(ServerSettings.DISTRIBUTION_LOGOUT),
        settings.get(ServerSettings.DISTRIBUTION_ARRIVAL),
        settings.get(ServerSettings.DISTRIBUTION_LOG_ENTRIES));
  }

  void startDistribution() throws SetupException {
    try {
      distribution.start();
    } catch (Exception e) {
      throw new SetupException("client distribution can't start: " + e, e);
    }
  }

  void startRepartition() {
    repartitioner.start();
    reconciler.start();
    data.balancer().start();
  }
}
