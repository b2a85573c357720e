package io.sandrift.server.node;

import io.sandrift.server.balance.BalanceAgent;
import io.sandrift.server.balance.BalanceTable;
import io.sandrift.server.balance.DataBalancer;
import io.sandrift.server.balance.EmptyVolumeLocalizer;
import io.sandrift.server.balance.LinkGauge;
import io.sandrift.server.balance.MeasurementInterference;
import io.sandrift.server.distribution.HostListener;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.net.peer.PeerTraffic;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.ServerReport.InZone;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Clock;

/**
 * Creates and holds the components that balance data across servers: this server's measuring agent,
 * and the balancer, which acts only while this server is the master (the one server that plans for
 * the whole cluster).
 *
 * <p>See docs/decisions/0018-one-planner-for-data.md.
 */
record NodeBalance(BalanceAgent agent, DataBalancer balancer) {

  static NodeBalance open(
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      NodeClusterView view,
      Repartitioner plans,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    NodeData data = volumes.data();
    BalanceTable table = data.balance();
    try {
      table.start(
          storage.catalog().check().hasCreatedIdentity()
              && volumes.catalogCache().holders().isEmpty());
    } catch (CatalogException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    table.onChange(() -> view.distribution().setSlowServers(table.sheddingSessions()));
    PeerNetworking peers = cluster.peers();
    BalanceAgent.LocalComponents local =
        new BalanceAgent.LocalComponents(
            storage.self(),
            data.disks().open(),
            BalanceAgent.Service.of(data.disks().service()),
            data.online(),
            data.replication(),
            volumes.access().qos(),
            view::isRepairing);
    EmptyVolumeLocalizer homes =
        new EmptyVolumeLocalizer(
            local,
            local.qos()::sessionsOf,
            view::members,
            volume ->
                table.mode() == BalanceMode.FULL
                    && view.inMaintenance().isEmpty()
                    && volumes.placer().mayBeHome(storage.self(), volume),
            plans,
            peers.calls());
    parts.add(homes).start();
    storage.late().localizer.set(homes);
    MeasurementInterference disturbances =
        MeasurementInterference.ofThisProcess(peers.links().stretch());
    BalanceAgent agent =
        new BalanceAgent(
            local,
            table,
            new LinkGauge(
                peers.bulk(),
                () -> PeerTraffic.of(peers.server(), peers.links()),
                data.load()::ownLink,
                disturbances),
            cluster::servers,
            (volume, partitions) ->
                InZone.at(
                    storage.self(),
                    cluster.zones().servers(),
                    volumes.catalogCache().volume(volume).stream()
                        .flatMap(
                            its ->
                                cluster
                                    .portals()
                                    .server()
                                    .sessionsOf(VolumeName.TARGET_PREFIX + its.status().target())
                                    .stream())
                        .map(session -> session.clientAddress().getHostAddress())
                        .distinct()
                        .map(cluster.zones()::ofHost),
                    partitions),
            disturbances);
    parts.add(agent).start(peers.calls());
    storage.late().balanceAgent.set(agent);
    DiskOrServer self = DiskOrServer.of(storage.self());
    data.load()
        .measurements()
        .register(
            ServerMetrics.SERVER_SLOW,
            () -> table.state().slow().stream().anyMatch(slow -> slow.part().equals(self)) ? 1 : 0);
    DataBalancer.Cluster known =
        new DataBalancer.Cluster(
            cluster.membership(),
            view,
            volumes.catalogCache()::holders,
            storage.zookeeper().getZookeeperClient()::isConnected,
            peers.links().stretch()::laggingServers,
            data.load());
    return new NodeBalance(
        agent,
        parts.add(new DataBalancer(storage.self(), known, table, plans, peers.calls(), clock)));
  }

  /** Tells the localizer of the hosts that log in, once distribution routes the logins. */
  static HostListener hostListener(NodeAccess access, LateParts late) {
    return (target, isOnThisMachine) -> {
      if (isOnThisMachine || access.admitsOneHost(target)) {
        access
            .targets()
            .lineageOf(target)
            .ifPresent(lineage -> late.localizer.get().hostArrived(lineage, isOnThisMachine));
      }
    };
  }
}
