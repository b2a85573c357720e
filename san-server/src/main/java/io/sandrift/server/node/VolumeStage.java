package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.hosting.DeletionSweep;
import io.sandrift.server.hosting.Disconnects;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.TargetSearch;
import io.sandrift.server.hosting.VolumeOpener;
import io.sandrift.server.hosting.VolumePlacer;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.hosting.idle.IdleVolumes;
import io.sandrift.server.hosting.isolation.UnresponsiveServers;
import io.sandrift.server.hosting.standby.StandbyVolumes;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.monitoring.clock.ClockWatch;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.recovery.CatalogGuard;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cache.CachedCatalog;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.TransactionalCatalog;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.schedule.LimitForecast;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The third stage of server startup: brings the volumes online, and then opens the iSCSI portals.
 * The order matters, because an initiator that reconnects after a restart stops retrying on "target
 * not found".
 */
record VolumeStage(
    TransactionalCatalog catalog,
    CatalogCache catalogCache,
    NodeAccess access,
    NodeData data,
    Hosting hosting,
    VolumePlacer placer,
    IdleVolumes idle,
    VolumeMaintenance upkeep,
    Disconnects disconnects) {

  static VolumeStage open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      Consumer<Volume> onOnline,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    CatalogCache catalogCache = storage.catalogCache();
    TransactionalCatalog catalog =
        new CachedCatalog(
            new ZooKeeperVolumeCatalog(storage.zookeeper(), clock, VolumeId::randomOfSecondKind),
            catalogCache);
    ClockWatch clocks = parts.add(clockWatch(settings, storage, cluster, clock));
    NodeAccess access = NodeAccess.open(settings, storage, cluster, clocks.comparison(), parts);
    storage.late().guard.set(access.guard());
    storage.late().qos.set(access.qos());
    NodeData data = NodeData.open(settings, storage, cluster, catalog, access, clock, parts);
    storage.late().commands.set(data.load().commands());
    VolumePlacer placer = placer(settings, storage, cluster, data);
    VolumeOpener opener = opener(settings, storage, cluster, data, placer, clocks.comparison());
    Hosting hosting =
        parts.add(
            new Hosting(
                opener,
                catalog,
                catalogCache,
                access.targets(),
                data.online(),
                hooks(access.lists(), data.guard(), onOnline),
                settings.get(ServerSettings.VOLUME_KEEP_OPEN)));
    storage.late().hosting.set(hosting);
    IdleVolumes idle =
        parts.add(
            new IdleVolumes(
                storage.self(),
                hosting,
                placer,
                data.online(),
                data.disks().open(),
                cluster.peers().calls(),
                cluster::servers,
                settings.get(ServerSettings.VOLUME_CLOSE_AFTER)));
    data.load()
        .measurements()
        .register(ServerMetrics.VOLUMES_OPEN, () -> data.online().allHosted().size());
    data.load().measurements().register(ServerMetrics.VOLUMES_BACKLOG, idle::backlog);
    bringOnline(storage, access, data, hosting, idle, parts);
    TargetPortals portals = cluster.portals();
    storage.late().targetSearch.set(new TargetSearch(access.lists(), hosting));
    VolumeMaintenance upkeep =
        VolumeMaintenance.start(
            settings, storage, cluster, catalog, access, data, hosting, clocks, parts);

    access.qos().start();
    catalogCache.watch(access.qos());
    portals.listen();
    Disconnects disconnects =
        new Disconnects(
            access.targets(),
            catalogCache,
            storage.zookeeper(),
            cluster.peers().calls(),
            cluster::servers,
            access.lost());
    disconnects.start(access.lists(), cluster.longWork());
    return new VolumeStage(
        catalog, catalogCache, access, data, hosting, placer, idle, upkeep, disconnects);
  }

  InternalDisks internalDisks(ClusterStage cluster) {
    return new InternalDisks(
        hosting, data.online(), () -> cluster.portals().server().eventLoops().next());
  }

  StandbyVolumes standbys(StorageStage storage, ClusterStage cluster) {
    return new StandbyVolumes(
        storage.zookeeper(),
        upkeep.snapshots(),
        internalDisks(cluster),
        disconnects,
        upkeep.clock());
  }

  /** No volume is served before its access list is known. */
  private static Hosting.Hooks hooks(
      AccessLists lists, CatalogGuard guard, Consumer<Volume> onOnline) {
    return new Hosting.Hooks(
        lists::reread,
        () -> {
          lists.catchUp();
          guard.saveChanges();
        },
        onOnline);
  }

  private static ClockWatch clockWatch(
      NodeSettings settings, StorageStage storage, ClusterStage cluster, Clock clock) {
    return new ClockWatch(
        storage.self(),
        cluster.membership(),
        new PeerRpc(cluster.peers().calls()),
        storage.directory().path().resolve("clock.json"),
        clock,
        settings.get(ServerSettings.VOLUME_TRASH));
  }

  private static VolumePlacer placer(
      NodeSettings settings, StorageStage storage, ClusterStage cluster, NodeData data) {
    NodeLoad load = data.load();
    UnresponsiveServers unresponsive =
        new UnresponsiveServers(storage.self(), cluster.peers().calls(), System::nanoTime);
    return new VolumePlacer(
        storage.zookeeper(),
        cluster.membership()::members,
        () ->
            data.disks()
                .candidates(
                    weights(settings, storage.self(), cluster, load, unresponsive),
                    data.balance().slowServers(),
                    data.space().get()),
        data.guard());
  }

  private static VolumeOpener opener(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      NodeData data,
      VolumePlacer placer,
      CheckedClock clock) {
    VolumeOpener.Network network =
        new VolumeOpener.Network(
            cluster.peers().server(),
            cluster.peers().links(),
            cluster.portals().server().eventLoops().next(),
            settings.get(ServerSettings.PEER_PATIENCE));
    NexusEpochZnodes epochs =
        new NexusEpochZnodes(
            storage.zookeeper(), storage.self().value(), storage.catalogCache()::volumesOf);
    return new VolumeOpener(
        storage.self(),
        data.disks().open(),
        storage.zookeeper(),
        network,
        new VolumeOpener.Logins(epochs, clock::earliest),
        data.replication(),
        placer,
        data.guard()::beforeOpening);
  }

  private static void bringOnline(
      StorageStage storage,
      NodeAccess access,
      NodeData data,
      Hosting hosting,
      IdleVolumes idle,
      CloseableStack parts)
      throws SetupException {
    AccessLists lists = access.lists();
    try {
      storage.catalogCache().start();
      lists.start();
      access.imports().start();
      access.users().start();
      access.sso().start();
      data.guard().start(clone -> lists.change(clone.id(), list -> list.opened(false)));
      data.disks().start(hosting, data.online(), data.balance(), parts);

      hosting.start();
      lists.catchUp();
      idle.start();
      storage.late().idle.set(idle);
      access.lost().start();
      access.abandoned().start(data.online()::hosted);

    } catch (CatalogException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * The servers that may get new partitions: this one and all that answer. Servers that take no
   * writes or are being drained are left out, unless there are no others.
   */
  private static Map<ServerId, Double> weights(
      NodeSettings settings,
      ServerId self,
      ClusterStage cluster,
      NodeLoad load,
      UnresponsiveServers unresponsive) {
    Map<ServerId, Double> weights = new HashMap<>();
    cluster.membership().members().forEach(member -> weights.put(member.id(), member.weight()));
    weights.put(self, settings.get(ServerSettings.SERVER_WEIGHT));
    weights.keySet().removeAll(unresponsive.silent(weights.keySet()));
    return without(load::isDraining, without(load::isStalled, weights));
  }

  private static Map<ServerId, Double> without(
      Predicate<ServerId> isLeftOut, Map<ServerId, Double> weights) {
    Map<ServerId, Double> rest = new HashMap<>(weights);
    rest.keySet().removeIf(isLeftOut);
    return rest.isEmpty() ? weights : rest;
  }

  /** Forgets deleted volumes and branches from now on, together with the other servers. */
  void forgetDeleted(
      StorageStage storage, ClusterStage cluster, Clock clock, CloseableStack parts) {

    DeletionMarks marks = new DeletionMarks(storage.zookeeper(), clock);
    parts
        .add(
            new DeletionSweep(
                storage.self(), hosting, marks, cluster::servers, data.departures()::isRemoved))
        .start();
    upkeep
        .snapshots()
        .startFolding(
            storage.self(),
            () ->
                marks.knownServers().stream()
                    .filter(
                        id -> cluster.servers().contains(id) || !data.departures().isEmptied(id))
                    .collect(Collectors.toSet()));
  }

  LimitForecast limitForecast() {
    return new LimitForecast(
        catalogCache()::volume, catalogCache()::lineage, access().imports()::isMirrorStandby);
  }
}
