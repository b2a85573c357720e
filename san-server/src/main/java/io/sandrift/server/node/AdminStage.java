package io.sandrift.server.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.backups.BackupOperations;
import io.sandrift.server.admin.backups.BackupsResource;
import io.sandrift.server.admin.cluster.CatalogRecoveryResource;
import io.sandrift.server.admin.cluster.ClusterResource;
import io.sandrift.server.admin.cluster.DisksResource;
import io.sandrift.server.admin.cluster.EnsembleResource;
import io.sandrift.server.admin.cluster.GoneServers;
import io.sandrift.server.admin.cluster.OperationsResource;
import io.sandrift.server.admin.cluster.RepartitionResource;
import io.sandrift.server.admin.cluster.ServerRemoval;
import io.sandrift.server.admin.cluster.ServerResource;
import io.sandrift.server.admin.cluster.ServersResource;
import io.sandrift.server.admin.cluster.UsersResource;
import io.sandrift.server.admin.cluster.ZooKeeperUsers;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminServer;
import io.sandrift.server.admin.http.AuditLog;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.User;
import io.sandrift.server.admin.monitoring.AlertsResource;
import io.sandrift.server.admin.monitoring.AuditResource;
import io.sandrift.server.admin.monitoring.CapacityResource;
import io.sandrift.server.admin.monitoring.ChangeStamps;
import io.sandrift.server.admin.monitoring.DashboardResource;
import io.sandrift.server.admin.monitoring.EventsResource;
import io.sandrift.server.admin.monitoring.HealthResource;
import io.sandrift.server.admin.monitoring.LoadResource;
import io.sandrift.server.admin.monitoring.MetricsResource;
import io.sandrift.server.admin.monitoring.SupportResource;
import io.sandrift.server.admin.monitoring.TrendsResource;
import io.sandrift.server.admin.notify.ChannelsResource;
import io.sandrift.server.admin.notify.SilencesResource;
import io.sandrift.server.admin.query.LocalReplicaReports;
import io.sandrift.server.admin.query.PeerQuestions;
import io.sandrift.server.admin.query.Readiness;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.sessions.Detachments;
import io.sandrift.server.admin.sessions.DisconnectResource;
import io.sandrift.server.admin.sessions.MoveOperations;
import io.sandrift.server.admin.sessions.PoliciesResource;
import io.sandrift.server.admin.sessions.SessionEnding;
import io.sandrift.server.admin.sessions.SessionsResource;
import io.sandrift.server.admin.snapshots.Mounts;
import io.sandrift.server.admin.snapshots.SchedulesResource;
import io.sandrift.server.admin.snapshots.SnapshotRoom;
import io.sandrift.server.admin.snapshots.SnapshotSizes;
import io.sandrift.server.admin.snapshots.SnapshotsResource;
import io.sandrift.server.admin.volumes.AccessResource;
import io.sandrift.server.admin.volumes.AttachmentsResource;
import io.sandrift.server.admin.volumes.Clones;
import io.sandrift.server.admin.volumes.ImportResource;
import io.sandrift.server.admin.volumes.LimitsResource;
import io.sandrift.server.admin.volumes.LineageLookup;
import io.sandrift.server.admin.volumes.OlderServers;
import io.sandrift.server.admin.volumes.ParseResource;
import io.sandrift.server.admin.volumes.QuotaResource;
import io.sandrift.server.admin.volumes.Quotas;
import io.sandrift.server.admin.volumes.RecoveryResource;
import io.sandrift.server.admin.volumes.ReplicaAdmission;
import io.sandrift.server.admin.volumes.ServiceClasses;
import io.sandrift.server.admin.volumes.TrashResource;
import io.sandrift.server.admin.volumes.VolumeDefaultsResource;
import io.sandrift.server.admin.volumes.VolumeDeletions;
import io.sandrift.server.admin.volumes.VolumeMapResource;
import io.sandrift.server.admin.volumes.VolumeStatusResource;
import io.sandrift.server.admin.volumes.VolumeUse;
import io.sandrift.server.admin.volumes.VolumesResource;
import io.sandrift.server.admin.volumes.WhyResource;
import io.sandrift.server.backup.Backups;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.hosting.AttachedHosts;
import io.sandrift.server.hosting.VolumeCopies;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.monitoring.alert.VolumeFindings;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.diagnosis.VolumeWatches;
import io.sandrift.server.monitoring.metrics.PrometheusPage;
import io.sandrift.server.monitoring.metrics.QosGauges;
import io.sandrift.server.monitoring.metrics.RedundancyGauges;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.rebuild.CheckWaiver;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.mirror.CatalogMirror;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMaps;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The fifth stage of startup: the admin API listens. Until this server is a member, the API reports
 * that it is starting.
 *
 * @param address the listening address, with the actual port
 */
record AdminStage(
    HostPort address,
    NodeStatus status,
    HistoryRounds history,
    SnapshotRoom snapshotRoom,
    RedundancyQuery redundancies) {

  static AdminStage open(
      NodeSettings settings,
      InetSocketAddress address,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      BalancingStage balancing,
      Clock clock,
      OpenParts parts)
      throws SetupException {
    NodeScrub scrub = NodeScrub.start(settings, volumes);
    NodeStatus status =
        new NodeStatus(
            volumes.disks().open(),
            volumes.online()::trashBytes,
            cluster.portals()::sessions,
            balancing.isolation()::obstacle,
            scrub::problem);
    ZooKeeperLink link =
        parts.add(
            new ZooKeeperLink(storage.zookeeper(), storage.ensemble().connectString(), clock));
    PeerQuestions questions = parts.add(new PeerQuestions(cluster.peers().calls()));
    CatalogMirror mirror = volumes.mirror();
    UsageQuery usageQuery = new UsageQuery(status, volumes.hosting(), mirror::volumes, questions);
    VolumeCatalog catalog = volumes.catalog();
    PartitionMaps maps = new PartitionMaps(storage.zookeeper());
    Repartitioner repartitioner = balancing.repartitioner();
    Distribution distribution = balancing.distribution();
    NodeLoad load = volumes.load();
    SessionEnding ending = new SessionEnding(distribution, volumes.disconnects());
    Detachments detachments = new Detachments(volumes.access(), ending::fence);
    AccessResource access =
        new AccessResource(catalog, volumes.access(), link, distribution, ending);
    ReplicaAdmission admission =
        new ReplicaAdmission(
            status,
            () -> MissingDisk.without(mirror.holders()),
            distribution::isDraining,
            balancing.view()::absentAndOlder,
            settings.get(ServerSettings.VOLUME_REPLICAS));
    RedundancyQuery redundancies =
        new RedundancyQuery(
            status,
            mirror,
            volumes.online(),
            new LocalReplicaReports(
                storage.self(),
                volumes.online(),
                volumes.hosting(),
                volumes.replication(),
                () -> {
                  storage.store().checkFileSystem();
                  return !storage.store().health().isWorking();
                },
                volumes.disks().open()),
            distribution::isRemoved,
            distribution.maintenance()::ends,
            questions,
            settings.get(ServerSettings.REPLICATION_REBUILD_AFTER));
    load.measurements().tell(ServerMetrics.REPLICA_COPIED, volumes.replication()::copiedBytes);
    load.measurements().tell(ServerMetrics.TAKEOVERS, volumes.replication()::takeovers);
    load.measurements()
        .tell(
            ServerMetrics.SERVERS_OFF_FOR_MAINTENANCE,
            () ->
                redundancies.maintenance().servers().stream()
                    .filter(server -> !cluster.servers().contains(server))
                    .count());
    GoneServers gone = new GoneServers(storage.zookeeper(), status, redundancies, usageQuery);
    ServerRemoval removal = new ServerRemoval(repartitioner, distribution, gone, volumes.trash());
    MoveOperations moves = new MoveOperations(distribution, status, questions, clock);
    AuditLog audit = AdminSetup.audit(storage.directory().audit());
    storage
        .catalog()
        .replacement()
        .ifPresent(words -> audit.trail().record(replaced(storage.self(), words, clock)));
    History history =
        History.open(
            settings, storage, cluster, volumes, link, distribution, audit.trail(), clock, parts);
    MachineRounds machine =
        parts.add(new MachineRounds(settings, storage, cluster, distribution, redundancies, clock));
    machine.start(load.measurements());
    SnapshotRoom room = new SnapshotRoom(volumes.online(), usageQuery);
    Backups backups =
        NodeBackups.start(settings, storage, cluster, volumes, room, admission, clock, parts);
    Reporting reporting =
        Reporting.open(
            settings, storage, cluster, history.alerts(), backups.targets(), clock, parts);
    HistoryRounds rounds =
        parts.add(
            new HistoryRounds(
                history,
                audit.trail(),
                storage,
                volumes,
                status,
                link,
                new VolumeFindings(redundancies::all, redundancies::maintenance),
                backups.health(),
                machine,
                clock));
    ZooKeeperUsers users = parts.add(new ZooKeeperUsers(storage.zookeeper()));
    users.start();
    volumes
        .trash()
        .shareAmong(
            () ->
                users.list().stream()
                    .map(User::scope)
                    .filter(Objects::nonNull)
                    .map(Scope::prefix)
                    .toList());
    Snapshots snapshots = volumes.snapshots();

    LineageLookup lineageLookup = new LineageLookup(catalog, mirror);
    Qos qos = volumes.qos();
    Mounts mounts = new Mounts(distribution.lists());
    VolumeUse use = new VolumeUse(qos, cluster::servers, questions);
    VolumeWatches watches =
        parts.add(
            new VolumeWatches(new WatchedNode(storage, cluster, volumes), cluster.peers().calls()));
    watches.start();
    ImportResource imports =
        new ImportResource(
            catalog, mirror::volume, snapshots.lineages(), volumes.imports(), link, clock);
    Quotas quotas = new Quotas(storage.zookeeper(), catalog);
    Supplier<Optional<UUID>> clusterId =
        () ->
            Optional.of(storage.catalog().check().identity())
                .filter(known -> !known.equals(ClusterIdentity.NONE))
                .map(ClusterIdentity::id);
    VolumeTransitions transitions = new VolumeTransitions(storage.zookeeper(), clock);
    OlderServers older =
        new OlderServers(
            storage.zookeeper(),
            status::members,
            id -> distribution.isDraining(id) && volumes.online().areAllAwayFrom(id));
    Clones clones =
        new Clones(
            snapshots,
            new ZooKeeperVolumeCatalog(storage.zookeeper(), clock),
            mirror,
            older,
            volumes.imports(),
            room::require,
            clock);
    parts
        .add(
            new VolumeCopies(
                volumes.hosting(),
                mirror,
                snapshots,
                transitions,
                cluster.portals().server().eventLoops().next(),
                () -> cluster.membership().isFirst(storage.self())))
        .start();
    VolumesResource volumesResource =
        new VolumesResource(
                catalog,
                volumes.hosting(),
                usageQuery,
                link,
                access,
                admission,
                redundancies,
                lineageLookup,
                clones,
                mounts::requireNone,
                new ServiceClasses(
                    mirror::volumes,
                    List.of(
                        qos.classes()::names,
                        () -> distribution.policies().keySet(),
                        () ->
                            status.members().stream()
                                .flatMap(member -> member.services().stream())
                                .toList())),
                quotas,
                new VolumeDeletions(
                    volumes.trash(), older, volumes.hosting(), volumes.access(), detachments))
            .showing(all -> clones.addedTo(imports.addedTo(use.fieldsOf(all))))
            .warningOf(history::warnings);
    DisksResource disks =
        new DisksResource(
            status, questions, volumes.disks().service(), distribution::isRemoved, older::find);
    List<AdminResource> resources =
        List.of(
            new VolumeMapResource(catalog, maps, usageQuery, link, redundancies),
            new RecoveryResource(catalog, maps, redundancies, status, link, lineageLookup),
            new CatalogRecoveryResource(new CheckWaiver(volumes.guard(), cluster::servers)),
            new ServerResource(status),
            new EnsembleResource(new RosterZnodes(storage.zookeeper()), gone, link),
            scrub.resource(status, questions),
            disks,
            access,
            new AttachmentsResource(
                catalog,
                volumes.access(),
                new AttachedHosts(volumes.targets(), cluster.peers().calls(), cluster::servers),
                ending,
                detachments,
                older,
                status,
                settings.get(ServerSettings.PORTALS_GROUP).stream().map(Object::toString).toList(),
                link,
                clock),
            imports,
            volumesResource,
            new VolumeStatusResource(
                catalog, transitions, older, detachments, volumesResource::settledView, link),
            new TrashResource(
                volumes.trash(),
                transitions,
                older,
                volumes.access(),
                lineageLookup,
                usageQuery,
                volumesResource::settledView,
                link),
            new SnapshotsResource(
                snapshots,
                room,
                lineageLookup,
                parts.add(new SnapshotSizes(snapshots::usage)),
                volumes.hosting(),
                mounts,
                detachments,
                volumes.imports(),
                link),
            new LimitsResource(catalog, qos.classes(), use, link),
            new WhyResource(
                catalog,
                qos.classes(),
                watches,
                cluster::servers,
                link,
                volume ->
                    disks.troubles(
                        mirror.map(volume.lineage()).map(PackedMap::servers).orElse(List.of()))),
            new SchedulesResource(catalog, volumes.schedules(), link, clock),
            new SessionsResource(distribution, moves, catalog, status),
            new DisconnectResource(distribution, ending),
            new VolumeDefaultsResource(admission),
            new ParseResource(),
            new QuotaResource(quotas, history.capacity(), clusterId, link),
            new OperationsResource(
                repartitioner, distribution, removal, moves, clones, new BackupOperations(backups)),
            new BackupsResource(backups, catalog, older, link, clock),
            new AuditResource(audit, status, questions, history.alerts()::goneSince),
            new TrendsResource(
                history.trends(), storage.self(), history::keepers, questions, clock),
            new CapacityResource(history.capacity(), history::keepers, questions),
            new AlertsResource(history.alerts()),
            new ChannelsResource(reporting.notifications(), link, storage.self(), clock),
            new SilencesResource(reporting.notifications().tables(), link, clock),
            new SupportResource(reporting.report(), status::members, questions, link, clock),
            new PoliciesResource(distribution, cluster.portals().targets()),
            new ServersResource(distribution, status, removal, gone, redundancies, clock),
            new RepartitionResource(repartitioner, catalog),
            new LoadResource(load, load::trend, load::nodeReports),
            parts.add(
                new EventsResource(
                    () -> LoadResource.view(load.get(), false),
                    new ChangeStamps(storage.zookeeper(), distribution.lists()::stamp)::now)),
            new DashboardResource(),
            new MetricsResource(
                new PrometheusPage(
                    load.measurements(),
                    () ->
                        QosGauges.addTo(
                            volumes
                                .disks()
                                .addTo(
                                    RedundancyGauges.of(
                                        redundancies.all(), redundancies.maintenance())),
                            qos))),
            new HealthResource(new Readiness(status, redundancies)),
            new ClusterResource(
                    status,
                    usageQuery,
                    redundancies,
                    link,
                    new NodeRoles(distribution, cluster.portals().group()),
                    clusterId)
                .warningOf(
                    () -> imports.warningsAfter(reporting.warningsAfter(history.warnings()))),
            new UsersResource(users, clock));
    AdminServer server =
        parts.add(
            AdminSetup.server(settings, address, audit, storage.self().value(), users, resources));
    try {
      server.start();
    } catch (IOException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    // Nobody can connect to "all addresses", so the cluster lists the one that its peers use.
    HostPort listed =
        address.getAddress().isAnyLocalAddress()
            ? cluster.peers().advertised()
            : settings.get(ServerSettings.ADMIN_ADDRESS);
    return new AdminStage(listed.withPort(server.port()), status, rounds, room, redundancies);
  }

  private static JsonNode replaced(ServerId self, String words, Clock clock) {
    return AuditJson.event(
        AuditKind.SERVER, clock.instant(), self.value(), "server replaced", self.value(), words);
  }
}
