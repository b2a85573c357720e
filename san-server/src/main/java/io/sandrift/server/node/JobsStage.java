package io.sandrift.server.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AuditLog;
import io.sandrift.server.admin.snapshots.TargetSessions;
import io.sandrift.server.backup.Backups;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.hosting.CloneCopier;
import io.sandrift.server.hosting.snapshot.AbandonedExports;
import io.sandrift.server.hosting.snapshot.SnapshotSweeper;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.volume.catalog.VolumeTransitions;
import java.time.Clock;
import java.util.stream.Stream;

/**
 * The fifth stage of server startup: starts the background jobs. They scrub the disks, keep trends
 * and alerts, watch the ZooKeeper ensemble, make backups, keep mirrors, send notifications, copy
 * the data of independent clones, and give volumes the copies that they are waiting for.
 */
record JobsStage(
    NodeQueries queries,
    NodeScrub scrub,
    AuditLog audit,
    NodeMonitoring history,
    Backups backups,
    Mirroring mirroring,
    NodeReporting reporting,
    AlertReporter rounds) {

  static JobsStage open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      BalancingStage balancing,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    NodeScrub scrub = NodeScrub.start(settings, volumes);
    NodeQueries queries =
        NodeQueries.open(settings, storage, cluster, volumes, balancing, scrub, clock, parts);
    storage.late().queries.set(queries);
    Distribution distribution = balancing.distribution();
    AuditLog audit = AdminSetup.audit(settings, storage.directory().audit());
    storage
        .catalog()
        .replacement()
        .ifPresent(words -> audit.trail().record(replaced(storage.self(), words, clock)));
    NodeMonitoring history =
        NodeMonitoring.open(
            settings,
            storage,
            cluster,
            volumes,
            queries,
            distribution,
            audit.trail(),
            clock,
            parts);
    EnsembleMaintenance machine =
        parts.add(
            new EnsembleMaintenance(
                settings,
                storage,
                cluster,
                distribution,
                queries.redundancies(),
                DiskKeyStatus.of(storage, volumes, distribution),
                clock));
    machine.start(volumes.data().load().measurements());

    Backups backups =
        NodeBackups.start(
            settings,
            storage,
            cluster,
            volumes,
            queries.snapshotRoom(),
            queries.admission(),
            parts);
    Mirroring mirroring =
        NodeMirroring.start(settings, storage, cluster, volumes, queries.admission(), parts);
    NodeReporting reporting =
        NodeReporting.open(
            settings,
            storage,
            cluster,
            history.alerts(),
            audit.trail(),
            backups.targets(),
            clock,
            parts);

    NodeFindings findings =
        new NodeFindings(
            history,
            storage,
            volumes,
            queries,
            () ->
                Stream.concat(
                        NodeBackups.findings(backups.health()).stream(),
                        MirrorFindings.of(mirroring.views().summaries()).stream())
                    .toList(),
            machine,
            () ->
                Stream.concat(
                        balancing.data().balancer().findings().stream(),
                        reporting.audit().findings().stream())
                    .toList(),
            clock);
    AlertReporter rounds =
        parts.add(
            new AlertReporter(history, audit.trail(), storage, volumes, queries, findings, clock));
    parts
        .add(
            new CloneCopier(
                volumes.internalDisks(cluster),
                volumes.catalogCache(),
                volumes.upkeep().snapshots(),
                new VolumeTransitions(storage.zookeeper(), clock),
                () -> cluster.membership().isFirst(storage.self())))
        .start();

    parts
        .add(
            new SnapshotSweeper(
                volumes.upkeep().snapshots().holds(),
                new AbandonedExports(
                    new TargetSessions(distribution.lists())::isUnused, System::nanoTime),
                volumes.catalogCache(),
                storage.self(),
                cluster.membership()::members))
        .start();

    // A change of a restored catalog could make it look newer than the servers' copies.
    queries
        .copyRaiser()
        .start(
            () ->
                cluster.membership().isFirst(storage.self())
                    && volumes.data().guard().unchecked().isEmpty());

    return new JobsStage(queries, scrub, audit, history, backups, mirroring, reporting, rounds);
  }

  private static JsonNode replaced(ServerId self, String words, Clock clock) {
    return AuditJson.event(
        AuditKind.SERVER, clock.instant(), self.value(), "server replaced", self.value(), words);
  }
}
