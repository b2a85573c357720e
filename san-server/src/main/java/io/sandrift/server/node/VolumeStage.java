package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.DeletionSweep;
import io.sandrift.server.hosting.Disconnects;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.ImportGuard;
import io.sandrift.server.hosting.NewVolumeIds;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.hosting.SpaceRequests;
import io.sandrift.server.hosting.TargetSearch;
import io.sandrift.server.hosting.VolumeGuard;
import io.sandrift.server.hosting.VolumeOpener;
import io.sandrift.server.hosting.VolumePlacer;
import io.sandrift.server.hosting.VolumeTargets;
import io.sandrift.server.hosting.fencing.AbandonedLogins;
import io.sandrift.server.hosting.fencing.CopyLogins;
import io.sandrift.server.hosting.fencing.LostLogins;
import io.sandrift.server.hosting.idle.IdleVolumes;
import io.sandrift.server.hosting.isolation.SplitWatch;
import io.sandrift.server.hosting.isolation.UnresponsiveServers;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.iscsi.TargetGuard;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.node.setup.ChapFiles;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.recovery.CatalogGuard;
import io.sandrift.server.recovery.LineageFiles;
import io.sandrift.server.replication.LeaseSetting;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.reconcile.KnownVersions;
import io.sandrift.server.replication.repair.BlockRepairer;
import io.sandrift.server.replication.repair.CopyComparer;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.mirror.CatalogMirror;
import io.sandrift.volume.mirror.MirroredCatalog;
import io.sandrift.volume.partition.EntryChanges;
import io.sandrift.volume.schedule.Schedules;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The third stage of startup: the volumes come online, and then the portals open. The order
 * matters, because an initiator that reconnects after a restart gives up on "target not found".
 *
 * @param load measured from this stage on, since it counts the volumes' I/O
 */
record VolumeStage(
    VolumeCatalog catalog,
    CatalogMirror mirror,
    AccessLists access,
    ImportMarks imports,
    Schedules schedules,
    NodeLoad load,
    OnlineVolumes online,
    VolumeTargets targets,
    Hosting hosting,
    IdleVolumes idle,
    Replication replication,
    Snapshots snapshots,
    CatalogGuard guard,
    NodeDisks disks,
    DiskScrubs mender,
    CopyComparer comparer,
    Qos qos,
    LostLogins lost,
    Disconnects disconnects,
    SplitWatch splits,
    Trash trash) {

  static VolumeStage open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      Consumer<Volume> onOnline,
      Clock clock,
      OpenParts parts)
      throws SetupException {
    CatalogMirror mirror = storage.mirror();
    VolumeCatalog catalog =
        new MirroredCatalog(
            new ZooKeeperVolumeCatalog(
                storage.zookeeper(),
                clock,
                () -> NewVolumeIds.next(cluster.membership().members())),
            mirror);
    TargetPortals portals = cluster.portals();
    Authentication authentication = ChapFiles.authentication(settings);
    LostLogins lost =
        new LostLogins(
            storage.self(),
            storage.zookeeper(),
            cluster.peers().calls(),
            storage.store().health()::hasHungForLong);
    AbandonedLogins abandoned =
        new AbandonedLogins(storage.zookeeper(), cluster.peers().calls(), lost);
    AccessLists access =
        parts.add(
            new AccessLists(
                storage.zookeeper(),
                ClusterSecret.find(settings, storage.zookeeper()),
                settings.get(ServerSettings.ACCESS_OPEN)));
    VolumeTargets targets =
        new VolumeTargets(
            portals.server(),
            portals.targets(),
            authentication,
            cluster.units(),
            lost,
            abandoned,
            new CopyLogins(storage.zookeeper(), cluster.peers().calls()),
            access,
            portals::addresses,
            cluster.longWork());
    Qos qos =
        parts.add(
            new Qos(
                mirror::volumeOfTarget,
                mirror::volume,
                storage.zookeeper(),
                cluster.peers().calls(),
                () ->
                    cluster.servers().stream().filter(id -> !id.equals(storage.self())).toList()));

    CatalogGuard guard =
        parts.add(
            new CatalogGuard(
                storage.catalog().check(),
                mirror,
                new LineageFiles(
                    storage.directory().lineages(), storage.zookeeper(), catalog, mirror, clock),
                storage.store()::activity));
    NodeDisks disks = new NodeDisks(settings, storage, guard::saveChanges, parts);
    OnlineVolumes online =
        new OnlineVolumes(
            mirror, disks.open(), new SpaceRequests(new PeerRpc(cluster.peers().calls())));
    SplitWatch splits =
        new SplitWatch(
            storage.self(),
            cluster::servers,
            cluster.peers().calls(),
            storage.zookeeper().getZookeeperClient()::isConnected);
    Replication replication =
        new Replication(
            storage.self(),
            disks.open(),
            new EntryChanges(storage.zookeeper(), cluster.peers().replicas().loop()),
            disks.counters().addedTo(guard),
            cluster.peers().replicas(),
            cluster.peers().calls(),
            cluster::servers,
            cluster.peers().links()::suspect,
            LeaseSetting.isOn(settings.get(ServerSettings.REPLICATION_LEASE)),
            settings.get(ServerSettings.REPLICATION_UNSURE_WAIT),
            splits);
    NodeLoad load =
        parts.add(
            new NodeLoad(
                settings,
                storage.self(),
                disks.open(),
                portals,
                targets,
                online,
                qos,
                cluster.peers().links(),
                clock));

    parts.add(replication).start();
    UnresponsiveServers unresponsive =
        new UnresponsiveServers(storage.self(), cluster.peers().calls(), System::nanoTime);
    KnownVersions versions =
        new KnownVersions(
            storage.zookeeper(),
            VolumePlacer.PROTOCOL,
            "maps of format 3",
            id -> load.isDraining(id) && mirror.replicasAt(id) == 0,
            System::nanoTime);
    VolumePlacer placer =
        new VolumePlacer(
            storage.zookeeper(),
            cluster.membership()::members,
            () ->
                disks.bySpace(weights(settings, storage.self(), cluster, load, unresponsive), load),
            versions::areAllNew,
            guard);
    VolumeOpener opener =
        new VolumeOpener(
            storage.self(),
            disks.open(),
            storage.zookeeper(),
            cluster.peers().server(),
            cluster.peers().links(),
            replication,
            portals.server().eventLoops().next(),
            placer,
            guard::beforeOpening,
            settings.get(ServerSettings.PEER_PATIENCE));

    Hosting hosting =
        parts.add(
            new Hosting(
                opener,
                disks.open(),
                catalog,
                mirror,
                targets,
                online,
                onOnline,
                settings.get(ServerSettings.VOLUME_KEEP_OPEN)));
    IdleVolumes idle =
        parts.add(
            new IdleVolumes(
                storage.self(),
                hosting,
                placer,
                online,
                disks.open(),
                cluster.peers().calls(),
                cluster::servers,
                storage.store().health()::hasFailed,
                settings.get(ServerSettings.VOLUME_CLOSE_AFTER)));
    load.measurements().tell(ServerMetrics.VOLUMES_OPEN, () -> online.allHosted().size());
    load.measurements().tell(ServerMetrics.VOLUMES_BACKLOG, idle::backlog);
    ImportMarks imports = parts.add(new ImportMarks(storage.zookeeper()));
    try {
      mirror.start();
      access.start();
      imports.start();
      guard.start(clone -> access.change(clone.id(), list -> list.opened(false)));
      disks.start(hosting, online, parts);
      // A clone has data at once, so it must not be served before its access list is known.
      hosting.start(
          () -> {
            access.catchUp();
            guard.saveChanges();
          });
      access.catchUp();
      idle.start();
      lost.start();
      abandoned.start(online::hosted);
      portals.targets().searchBy(new TargetSearch(access, hosting)::search);
    } catch (CatalogException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    Trash trash =
        NodeTrash.start(settings, storage, cluster, online, disks, guard, access, clock, parts);
    Snapshots snapshots =
        parts.add(
            new Snapshots(
                storage.zookeeper(),
                catalog,
                new Lineages(storage.zookeeper(), clock),
                online,
                disks.open(),
                lineage -> guard.save(lineage).thenCompose(saved -> hosting.flush(lineage)),
                cluster.peers().calls(),
                trash::giveWayIn));
    snapshots.start(guard::beforeCollecting);
    DiskScrubs mender =
        parts.add(
            new DiskScrubs(
                disks.open(), store -> new BlockRepairer(store, online, replication, catalog)));

    qos.start();
    mirror.watch(qos);
    TargetGuard targetGuard =
        new ImportGuard(
            new VolumeGuard(access, targets::idOf, authentication), imports, access, targets::idOf);
    portals
        .server()
        .start(
            targetGuard,
            PortalGroup.of(storage.self()),
            qos,
            load.commands(),
            cluster.resets()::tell);
    portals.listen();
    Schedules schedules = parts.add(new Schedules(storage.zookeeper()));
    schedules.start();
    load.measurements()
        .tell(ServerMetrics.SCHEDULES_FAILING, () -> schedules.failing(clock.instant()));
    Disconnects disconnects =
        new Disconnects(
            targets, mirror, storage.zookeeper(), cluster.peers().calls(), cluster::servers, lost);
    disconnects.start(access, cluster.longWork());
    return new VolumeStage(
        catalog,
        mirror,
        access,
        imports,
        schedules,
        load,
        online,
        targets,
        hosting,
        idle,
        replication,
        snapshots,
        guard,
        disks,
        mender,
        parts.add(new CopyComparer(storage.self(), disks.open(), online, replication, catalog)),
        qos,
        lost,
        disconnects,
        splits,
        trash);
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

  /**
   * Forgets deleted volumes and branches from now on, together with the other servers.
   *
   * @param isDraining whether a server is being emptied
   * @param isRemoved whether it is emptied for good. One that is only drained may return, with the
   *     data of copies that were rebuilt elsewhere
   */
  void forgetDeleted(
      StorageStage storage,
      ClusterStage cluster,
      Predicate<ServerId> isDraining,
      Predicate<ServerId> isRemoved,
      Clock clock,
      OpenParts parts) {
    DeletionMarks marks = new DeletionMarks(storage.zookeeper(), clock);
    Predicate<ServerId> hasLeft = id -> isDraining.test(id) && online.areAllAwayFrom(id);
    parts
        .add(
            new DeletionSweep(
                storage.self(), hosting, marks, cluster::servers, isRemoved.and(hasLeft)))
        .start();
    snapshots.startFolding(
        storage.self(),
        () ->
            marks.knownServers().stream()
                .filter(id -> cluster.servers().contains(id) || !hasLeft.test(id))
                .collect(Collectors.toSet()));
  }
}
