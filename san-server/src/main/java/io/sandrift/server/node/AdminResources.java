package io.sandrift.server.node;

import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.backups.BackupOperations;
import io.sandrift.server.admin.backups.BackupsResource;
import io.sandrift.server.admin.cluster.AddressUsers;
import io.sandrift.server.admin.cluster.BalanceResource;
import io.sandrift.server.admin.cluster.CatalogRecoveryResource;
import io.sandrift.server.admin.cluster.ClusterResource;
import io.sandrift.server.admin.cluster.DemoResource;
import io.sandrift.server.admin.cluster.DiskKeyResource;
import io.sandrift.server.admin.cluster.DisksResource;
import io.sandrift.server.admin.cluster.DownServers;
import io.sandrift.server.admin.cluster.EnsembleResource;
import io.sandrift.server.admin.cluster.OperationsResource;
import io.sandrift.server.admin.cluster.RepartitionResource;
import io.sandrift.server.admin.cluster.ServerRemoval;
import io.sandrift.server.admin.cluster.ServerResource;
import io.sandrift.server.admin.cluster.ServersResource;
import io.sandrift.server.admin.cluster.UsersResource;
import io.sandrift.server.admin.cluster.ZonesResource;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.mirrors.LinkResource;
import io.sandrift.server.admin.mirrors.MirrorsResource;
import io.sandrift.server.admin.mirrors.PairsResource;
import io.sandrift.server.admin.monitoring.AlertsResource;
import io.sandrift.server.admin.monitoring.AuditResource;
import io.sandrift.server.admin.monitoring.AuditStatusResource;
import io.sandrift.server.admin.monitoring.CapacityResource;
import io.sandrift.server.admin.monitoring.ChangeCounters;
import io.sandrift.server.admin.monitoring.DashboardResource;
import io.sandrift.server.admin.monitoring.EventsResource;
import io.sandrift.server.admin.monitoring.HealthResource;
import io.sandrift.server.admin.monitoring.LoadResource;
import io.sandrift.server.admin.monitoring.LossResource;
import io.sandrift.server.admin.monitoring.MetricsResource;
import io.sandrift.server.admin.monitoring.ServerReportResource;
import io.sandrift.server.admin.monitoring.SupportResource;
import io.sandrift.server.admin.monitoring.TrendsResource;
import io.sandrift.server.admin.notify.ChannelsResource;
import io.sandrift.server.admin.notify.SilencesResource;
import io.sandrift.server.admin.query.AuditStatusQuery;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.Readiness;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.sessions.Detachments;
import io.sandrift.server.admin.sessions.DisconnectResource;
import io.sandrift.server.admin.sessions.MoveOperations;
import io.sandrift.server.admin.sessions.PoliciesResource;
import io.sandrift.server.admin.sessions.RevokedPasses;
import io.sandrift.server.admin.sessions.SessionData;
import io.sandrift.server.admin.sessions.SessionTerminator;
import io.sandrift.server.admin.sessions.SessionsResource;
import io.sandrift.server.admin.snapshots.SchedulesResource;
import io.sandrift.server.admin.snapshots.SnapshotSizes;
import io.sandrift.server.admin.snapshots.SnapshotsResource;
import io.sandrift.server.admin.snapshots.TargetSessions;
import io.sandrift.server.admin.volumes.AccessResource;
import io.sandrift.server.admin.volumes.AttachmentsResource;
import io.sandrift.server.admin.volumes.ChangeGuard;
import io.sandrift.server.admin.volumes.Clones;
import io.sandrift.server.admin.volumes.CompressionResource;
import io.sandrift.server.admin.volumes.DefaultCacheMode;
import io.sandrift.server.admin.volumes.DeletionRequests;
import io.sandrift.server.admin.volumes.HostTokensResource;
import io.sandrift.server.admin.volumes.ImportResource;
import io.sandrift.server.admin.volumes.LimitsResource;
import io.sandrift.server.admin.volumes.LineageLookup;
import io.sandrift.server.admin.volumes.ParseResource;
import io.sandrift.server.admin.volumes.QuotaResource;
import io.sandrift.server.admin.volumes.Quotas;
import io.sandrift.server.admin.volumes.RecoveryResource;
import io.sandrift.server.admin.volumes.ReplicaAdmission;
import io.sandrift.server.admin.volumes.ServiceClassTypoCheck;
import io.sandrift.server.admin.volumes.TrashResource;
import io.sandrift.server.admin.volumes.VolumeCreation;
import io.sandrift.server.admin.volumes.VolumeDefaultsResource;
import io.sandrift.server.admin.volumes.VolumeDeletions;
import io.sandrift.server.admin.volumes.VolumeDiskQuery;
import io.sandrift.server.admin.volumes.VolumeMapResource;
import io.sandrift.server.admin.volumes.VolumeStatusResource;
import io.sandrift.server.admin.volumes.VolumeTrafficQuery;
import io.sandrift.server.admin.volumes.VolumeViews;
import io.sandrift.server.admin.volumes.VolumesResource;
import io.sandrift.server.admin.volumes.WhyResource;
import io.sandrift.server.balance.DataBalancer;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.hosting.AttachedHosts;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.monitoring.diagnosis.ClusterProfiler;
import io.sandrift.server.monitoring.metrics.PrometheusPage;
import io.sandrift.server.monitoring.metrics.QosGauges;
import io.sandrift.server.monitoring.metrics.RedundancyGauges;
import io.sandrift.server.monitoring.metrics.WorkerGauges;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.rebuild.CheckWaiver;
import io.sandrift.server.replication.reconcile.Reconciler;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.api.volumes.ImportView;
import io.sandrift.volume.api.volumes.TrafficView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.space.ClusterSpace;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Creates all the REST resources of the admin API from the server's components, with one method for
 * each group of routes.
 */
final class AdminResources {

  private final NodeSettings settings;
  private final StorageStage storage;
  private final ClusterStage cluster;
  private final VolumeStage volumes;
  private final JobsStage jobs;
  private final Reconciler reconciler;
  private final Clock clock;
  private final CloseableStack parts;

  // Shared by several groups of routes.
  private final NodeStatus status;
  private final ZooKeeperConnectionState link;
  private final PeerQueries peerRequests;
  private final UsageQuery usageQuery;
  private final RedundancyQuery redundancies;
  private final VolumeCatalog catalog;
  private final CatalogCache catalogCache;
  private final NodeMonitoring history;
  private final Repartitioner repartitioner;
  private final DataBalancer balancer;
  private final Distribution distribution;
  private final SessionTerminator ending;
  private final HostTokensResource hostTokens;
  private final Detachments detachments;
  private final MoveOperations moves;
  private final LineageLookup lineageLookup;
  private final TargetSessions mounts;
  private final VolumeTrafficQuery use;
  private final Clones clones;
  private final ImportResource imports;
  private final DisksResource disks;

  AdminResources(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      BalancingStage balancing,
      JobsStage jobs,
      Clock clock,
      CloseableStack parts) {
    this.settings = settings;
    this.storage = storage;
    this.cluster = cluster;
    this.volumes = volumes;
    this.jobs = jobs;
    this.reconciler = balancing.reconciler();
    this.clock = clock;
    this.parts = parts;
    status = jobs.queries().status();
    link = jobs.queries().link();
    peerRequests = jobs.queries().questions();
    usageQuery = jobs.queries().usage();
    redundancies = jobs.queries().redundancies();
    catalog = volumes.catalog();
    catalogCache = volumes.catalogCache();
    history = jobs.history();
    repartitioner = balancing.repartitioner();
    balancer = balancing.data().balancer();
    distribution = balancing.distribution();
    ending = new SessionTerminator(distribution, volumes.disconnects());
    hostTokens =
        parts.add(
            new HostTokensResource(
                storage.zookeeper(),
                catalog,
                volumes.access().lists(),
                new HostTokenMaker(settings, status),
                volumes.access().validTokens(),
                link,
                clock));
    detachments =
        new Detachments(volumes.access().lists(), hostTokens.revokingBefore(ending::fence));
    moves = new MoveOperations(distribution, status, peerRequests, clock);
    lineageLookup =
        new LineageLookup(
            catalog, catalogCache::catchUp, catalogCache::lineage, catalogCache::volumesOf);
    mounts = new TargetSessions(distribution.lists());
    use = new VolumeTrafficQuery(volumes.access().qos(), cluster::servers, peerRequests);
    clones =
        new Clones(
            volumes.upkeep().snapshots(),
            catalogCache,
            volumes.access().imports(),
            jobs.queries().snapshotRoom()::require,
            clock);
    imports =
        new ImportResource(
            catalog,
            catalogCache::volume,
            volumes.upkeep().snapshots().lineages(),
            volumes.access().imports(),
            volumes.access().lists(),
            mounts::clientsOf,
            link,
            clock);
    disks =
        new DisksResource(
            status, peerRequests, volumes.data().disks().service(), distribution::isRemoved);
  }

  List<AdminResource> all() {
    return Stream.of(
            volumes(),
            placement(),
            snapshots(),
            sessions(),
            limits(),
            servers(),
            singleSignOn(),
            monitoring(),
            notifications(),
            demo())
        .flatMap(List::stream)
        .toList();
  }

  private List<AdminResource> volumes() {
    AccessResource access =
        new AccessResource(
            catalog, volumes.access().lists(), link, volumes.access().authentication(), ending);
    ReplicaAdmission admission = jobs.queries().admission();
    DefaultCacheMode cacheMode =
        new DefaultCacheMode(CacheMode.of(settings.get(ServerSettings.VOLUME_CACHE_MODE)));
    Quotas quotas = new Quotas(storage.zookeeper(), catalog);
    VolumeTransitions transitions = new VolumeTransitions(storage.zookeeper(), clock);
    VolumeViews views = views();
    VolumeDeletions deletions =
        new VolumeDeletions(
            volumes.upkeep().trash(),
            volumes.upkeep().snapshots().holds(),
            volumes.hosting(),
            volumes.access().lists(),
            detachments,
            volumes.access().imports()::requireManageable);
    CompressionResource compression =
        new CompressionResource(
            catalog, volumes.upkeep().compression(), status, peerRequests, link);
    return List.of(
        access,
        compression,
        imports,
        new VolumesResource(
            catalog,
            views,
            new VolumeCreation(
                volumes.catalog(),
                admission,
                volumes.access().lists(),
                lineageLookup,
                clones,
                quotas,
                new VolumeCreation.Defaults(
                    cacheMode,
                    settings.get(ServerSettings.VOLUME_LOCALITY),
                    settings.get(ServerSettings.VOLUME_COMPRESSION))),
            admission,
            lineageLookup,
            new ChangeGuard(
                quotas,
                volumes.access().imports()::requireManageable,
                (before, after) -> {
                  jobs.mirroring().guards().requireChangeable(before, after);
                  compression.requireChangeable(before, after);
                }),
            new DeletionRequests(usageQuery, lineageLookup, mounts::requireNone, quotas, deletions),
            link),
        new VolumeStatusResource(
            catalog,
            transitions,
            detachments,
            volumes.access().imports()::requireManageable,
            jobs.mirroring().guards()::requireUnprotectable,
            views::settledView,
            link),
        new TrashResource(
            volumes.upkeep().trash(),
            transitions,
            volumes.access().lists(),
            lineageLookup,
            usageQuery,
            views::settledView,
            link),
        new VolumeDefaultsResource(admission, cacheMode),
        new ParseResource(),
        new QuotaResource(
            quotas,
            history.capacity(),
            () -> volumes.data().disks().classes().spaceOf(history.capacity().servers().keySet()),
            this::clusterId,
            link));
  }

  private Function<Volume, VolumeView.Features> features(List<Volume> all) {
    Function<Volume, TrafficView> traffic = use.of(all);
    Function<Volume, Optional<VolumeView.Membership>> mirrors =
        jobs.mirroring().views().memberships();
    DamageMarks damage = damage();
    return volume -> {
      ImportView mark = imports.markOf(volume).orElse(null);
      return new VolumeView.Features(
          use.limitsInForce(volume),
          traffic.apply(volume),
          mirrors.apply(volume).orElse(null),
          mark,
          clones.copyOf(volume).orElse(null),
          // A restore marks its volume while it writes, and "incomplete" says that better.
          mark == null && RecoveryResource.isDamaged(volume, damage, storage.catalogCache()));
    };
  }

  private VolumeViews views() {
    ServiceClassTypoCheck classes =
        new ServiceClassTypoCheck(
            catalogCache::volumes,
            List.of(
                volumes.access().qos().classes()::names,
                () -> distribution.policies().keySet(),
                () ->
                    status.members().stream()
                        .flatMap(member -> member.services().stream())
                        .toList()));
    return new VolumeViews(
        volumes.hosting(),
        usageQuery,
        redundancies,
        lineageLookup,
        classes,
        this::features,
        new VolumeDiskQuery(
            volumes.data().disks().service()::sharesOf,
            volumes.data().online()::mapOf,
            volumes.data().balance(),
            peerRequests),
        volume ->
            Stream.concat(
                    volumes.data().disks().classes().outgrowing(LineageSpec.of(volume)).stream(),
                    history.warnings().stream())
                .toList());
  }

  private DamageMarks damage() {
    return volumes.upkeep().snapshots().lineages().damage();
  }

  private List<AdminResource> placement() {
    PartitionMaps maps = new PartitionMaps(storage.zookeeper());
    return List.of(
        new VolumeMapResource(catalog, maps, usageQuery, link, redundancies),
        new RecoveryResource(catalog, maps, redundancies, status, link, lineageLookup, damage()),
        new RepartitionResource(repartitioner, catalog),
        new BalanceResource(balancer, volumes.data().balance()));
  }

  private List<AdminResource> snapshots() {
    Snapshots snapshots = volumes.upkeep().snapshots();
    SnapshotsResource.Consumers consumers =
        new SnapshotsResource.Consumers(mounts, detachments, volumes.access().imports());
    return List.of(
        new SnapshotsResource(
            snapshots,
            jobs.queries().snapshotRoom(),
            lineageLookup,
            parts.add(new SnapshotSizes(snapshots::usage)),
            volumes.hosting(),
            consumers,
            link),
        new SchedulesResource(
            catalog, volumes.upkeep().schedules(), volumes.limitForecast(), link, clock),
        new BackupsResource(jobs.backups(), catalog, link, consumers, clock),
        new MirrorsResource(jobs.mirroring(), lineageLookup, consumers, link),
        new PairsResource(jobs.mirroring(), new HostTokenMaker(settings, status)::endpoint, link),
        new LinkResource(jobs.mirroring(), volumes.access().validTokens()));
  }

  private List<AdminResource> sessions() {
    List<String> groupPortals =
        settings.get(ServerSettings.PORTALS_GROUP).stream().map(Object::toString).toList();
    hostTokens.start();
    NodeAccess access = volumes.access();
    new RevokedPasses(storage.self(), distribution, access.lists(), access.validTokens())
        .start(parts.add(Worker.deferrable("passes")));
    return List.of(
        hostTokens,
        new AttachmentsResource(
            exchange -> {
              link.require();
              return VolumesResource.find(exchange, catalog);
            },
            this::requireAttachable,
            volumes.access().lists(),
            new AttachedHosts(
                volumes.access().targets(), cluster.peers().calls(), cluster::servers),
            ending,
            new AttachmentsResource.Portals(
                new HostTokenMaker(settings, status)::servers,
                groupPortals,
                status,
                cluster.portals().networks()::areOutOfReach),
            hostTokens,
            clock),
        new SessionsResource(
            distribution, moves, catalog, status, cluster.zones(), new SessionData(catalogCache)),
        new DisconnectResource(distribution, ending),
        new PoliciesResource(distribution, cluster.portals().targets()));
  }

  private void requireAttachable(Volume volume) {
    volumes.access().imports().requireManageable(volume);
    jobs.mirroring().guards().requireAttachable(volume);
  }

  private List<AdminResource> limits() {
    Qos qos = volumes.access().qos();
    ClusterProfiler watches =
        parts.add(
            new ClusterProfiler(
                new WatchedNode(storage, cluster, volumes), cluster.peers().calls()));
    watches.start();
    return List.of(
        new LimitsResource(
            catalog, qos.classes(), use, jobs.mirroring().guards()::requireChangeable, link),
        new WhyResource(
            catalog,
            qos.classes(),
            watches,
            cluster::servers,
            link,
            volume ->
                disks.troubles(
                    catalogCache.map(volume.lineage()).map(PackedMap::servers).orElse(List.of())),
            jobs.history().alerts()::open,
            balancer::outlook));
  }

  private List<AdminResource> servers() {
    DownServers gone = new DownServers(storage.zookeeper(), status, redundancies, usageQuery);
    ServerRemoval removal =
        new ServerRemoval(repartitioner, distribution, gone, volumes.upkeep().trash());
    return List.of(
        new CatalogRecoveryResource(new CheckWaiver(volumes.data().guard(), cluster::servers)),
        new ServerResource(status),
        new EnsembleResource(new RosterZnodes(storage.zookeeper()), gone, link),
        new DiskKeyResource(DiskKeyStatus.of(storage, volumes, distribution)::read, link),
        new ZonesResource(cluster.zones(), jobs.queries().zones(), this::freeBytes, link),
        jobs.scrub().resource(status, peerRequests),
        disks,
        new OperationsResource(
            repartitioner,
            distribution,
            removal,
            moves,
            clones,
            new BackupOperations(jobs.backups())),
        new ServersResource(distribution, status, removal, gone, redundancies, this::addressUsers),
        new ClusterResource(
            status,
            usageQuery,
            redundancies,
            link,
            new NodeRoles(distribution, cluster.portals().group()),
            this::clusterId,
            () ->
                Stream.concat(
                        imports
                            .warningsAfter(
                                jobs.reporting().warningsAfter(history.capacity().warnings(0)))
                            .stream(),
                        cluster.portals().networks().warning(status.members()).stream())
                    .toList(),
            history.alerts()::open),
        new UsersResource(volumes.access().users(), clock));
  }

  private List<AdminResource> singleSignOn() {
    return volumes
        .access()
        .sso()
        .resources(
            () -> HostTokenMaker.allAdminUrls(settings, status.members().stream()),
            link,
            jobs.audit().trail());
  }

  private AddressUsers addressUsers(ServerId server) {
    List<Member> members = status.members();
    return new AddressUsers(
        server,
        members.stream()
            .filter(member -> member.id().equals(server))
            .map(member -> HostTokenMaker.adminUrl(settings, member))
            .findAny()
            .orElse(""),
        HostTokenMaker.allAdminUrls(
            settings,
            members.stream()
                .filter(
                    member -> !member.id().equals(server) && !distribution.isRemoved(member.id()))),
        !settings.get(ServerSettings.ADMIN_GROUP).isEmpty(),
        !settings.get(ServerSettings.PORTALS_GROUP).isEmpty(),
        catalogCache.volumes().stream().anyMatch(volume -> volume.live().multipath()),
        jobs.mirroring().pairs().cached());
  }

  private List<AdminResource> monitoring() {
    NodeLoad load = volumes.data().load();
    Qos qos = volumes.access().qos();
    return List.of(
        new AuditResource(
            jobs.audit(),
            jobs.reporting().audit().copies(),
            jobs.reporting().audit().replacedLogs(),
            status,
            peerRequests,
            history.alerts()::goneSince,
            clock),
        new TrendsResource(
            history.trends(), storage.self(), history::serversByUptime, peerRequests, clock),
        new CapacityResource(
            history.capacity(),
            history.disks(),
            history.writable(),
            volumes.upkeep().compression()::savedBytes,
            history::serversByUptime,
            peerRequests),
        new LossResource(
            repartitioner::clusterFacts,
            reconciler::servers,
            volumes.catalogCache(),
            volumes.data().disks().service(),
            volumes.data().disks().classes(),
            peerRequests),
        new LoadResource(load, this::isSheddingSessions, load::trend, load::nodeReports),
        parts.add(
            new EventsResource(
                () -> LoadResource.summary(load.get(), this::isSheddingSessions),
                new ChangeCounters(storage.zookeeper(), distribution.lists()::stamp)::now)),
        new DashboardResource(),
        new MetricsResource(
            new PrometheusPage(
                load.measurements(),
                () ->
                    QosGauges.addTo(
                        volumes
                            .data()
                            .disks()
                            .addTo(
                                WorkerGauges.addTo(
                                    RedundancyGauges.of(
                                        redundancies.all(), redundancies.maintenance()))),
                        qos,
                        volumes.data().online()))),
        new HealthResource(new Readiness(status, redundancies)));
  }

  private List<AdminResource> notifications() {
    NodeReporting reporting = jobs.reporting();
    AuditStatusQuery auditStatus = new AuditStatusQuery(reporting.audit(), status, peerRequests);
    return List.of(
        new AlertsResource(history.alerts()),
        new AuditStatusResource(auditStatus, reporting.audit().copySetting(), link),
        new ChannelsResource(
            reporting.notifications(), auditStatus, link, status::members, storage.self(), clock),
        new SilencesResource(reporting.notifications().tables(), link, clock),
        new ServerReportResource(reporting.report(), status::members, peerRequests),
        new SupportResource(reporting.report(), status::members, peerRequests, link, clock));
  }

  private static List<AdminResource> demo() {
    return DemoFiles.ofThisServer().stream()
        .<AdminResource>map(files -> new DemoResource(files.state(), files.requestedScene()))
        .toList();
  }

  private Optional<UUID> clusterId() {
    return Optional.of(storage.catalog().check().identity())
        .filter(known -> !known.equals(ClusterIdentity.NONE))
        .map(ClusterIdentity::id);
  }

  private long freeBytes(ServerId server) {
    ClusterSpace.Server space = volumes.data().space().get().servers().get(server);
    return space == null ? 0 : space.fullness().freeBytes();
  }

  private boolean isSheddingSessions(ServerId server) {
    return distribution.takesNoSessions(server) && !distribution.isDraining(server);
  }
}
