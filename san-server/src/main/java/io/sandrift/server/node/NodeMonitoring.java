package io.sandrift.server.node;

import com.codahale.metrics.Counter;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.audit.RefusedLogin;
import io.sandrift.server.monitoring.metrics.Measurements;
import io.sandrift.server.monitoring.metrics.ServerMetrics;
import io.sandrift.server.monitoring.starvation.StarvationWatch;
import io.sandrift.server.monitoring.trend.Capacity;
import io.sandrift.server.monitoring.trend.DiskSpaces;
import io.sandrift.server.monitoring.trend.ProvisionedSpace;
import io.sandrift.server.monitoring.trend.Trends;
import io.sandrift.server.monitoring.trend.WritableSpace;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cache.CatalogCache;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Creates and holds a server's monitoring components: trends, capacity forecasts and alerts. {@link
 * AlertReporter} updates them periodically.
 */
record NodeMonitoring(
    Trends trends,
    ProvisionedSpace promises,
    Capacity capacity,
    DiskSpaces disks,
    WritableSpace writable,
    Alerts alerts,
    StarvationWatch starvation,
    Membership membership) {

  static NodeMonitoring open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      NodeQueries queries,
      Distribution distribution,
      AuditTrail trail,
      Clock clock,
      CloseableStack parts) {
    ServerId self = storage.self();
    ZooKeeperStatus link = queries.link();
    Trends trends = new Trends(storage.directory().trends());
    ProvisionedSpace promises = volumes.data().space().promises();
    Alerts alerts =
        parts.add(
            new Alerts(
                self,
                storage.zookeeper(),
                link::awaySince,
                cluster.membership(),
                distribution::isRemoved,
                server -> distribution.maintenance().ends().containsKey(server),
                trail,
                volumes.upkeep().clock()));
    Capacity capacity =
        new Capacity(
            self,
            volumes.data().load(),
            promises,
            trends.own(),
            alerts::open,
            settings.get(ServerSettings.STORE_OVERCOMMIT),
            clock);

    Measurements metrics = volumes.data().load().measurements();
    metrics.register(ServerMetrics.STORE_PROMISED, () -> promises.bytesAt(self));
    metrics.register(ServerMetrics.STORE_FULL_IN, () -> capacity.fullIn().toSeconds());
    metrics.register(ServerMetrics.ZOOKEEPER_CONNECTED, () -> link.awaySince().isEmpty() ? 1 : 0);
    for (AlertType type : AlertType.values()) {
      Supplier<Stream<Alert>> open = () -> alerts.open().stream().filter(alert -> alert.is(type));
      metrics.register(ServerMetrics.ALERTS, type.toString(), () -> open.get().count());
      metrics.register(
          ServerMetrics.OWN_ALERTS,
          type.toString(),
          () -> open.get().map(Alert::server).filter(self.value()::equals).count());
    }
    Counter refusals = metrics.counter(ServerMetrics.LOGINS_REFUSED);
    storage
        .late()
        .refusals
        .set(
            (client, initiator, target, reason) -> {
              refusals.inc();
              trail.refused(
                  new RefusedLogin(
                      clock.instant(),
                      self.value(),
                      client.getHostAddress(),
                      initiator,
                      target,
                      reason));
            });
    DiskSpaces disks = new DiskSpaces(self, trends, promises, capacity.overcommitPercent(), clock);
    WritableSpace writable =
        new WritableSpace(
            volumes.data().space(),
            cluster.membership()::members,
            volumes.catalogCache()::replicaHolders,
            promises,
            () -> storedByCopies(queries.usage(), volumes.catalogCache()),
            volumes.data().disks().classes()::rebuildMargins);
    StarvationWatch starvation =
        parts.add(new StarvationWatch(self, new Worker("starvation"), metrics));
    storage.late().alerts.set(alerts);
    return new NodeMonitoring(
        trends, promises, capacity, disks, writable, alerts, starvation, cluster.membership());
  }

  private static Map<Integer, Long> storedByCopies(UsageQuery usage, CatalogCache catalogCache) {
    Map<Integer, Long> stored = new HashMap<>();
    usage
        .ofAll(UsageQuery.Figure.ALLOCATED_BYTES)
        .forEach(
            (id, bytes) ->
                catalogCache
                    .volume(id)
                    .ifPresent(volume -> stored.merge(volume.live().replicas(), bytes, Long::sum)));
    return stored;
  }

  /** The running servers that keep trends and raise alerts, the one that has run longest first. */
  List<ServerId> serversByUptime() {
    return membership.longestRunning();
  }

  /** Warnings about space, disks, clocks, and a restored ZooKeeper. */
  List<String> warnings() {
    return Stream.concat(
            alerts.open().stream()
                .filter(
                    alert ->
                        alert.is(AlertType.CATALOG_OUTDATED)
                            || alert.is(AlertType.CLOCK_WRONG)
                            || alert.is(AlertType.CATALOG_RESTORED)
                            || alert.is(AlertType.DISK_FAILING)
                            || alert.is(AlertType.DISK_KEY_UNSAVED)
                            || alert.is(AlertType.DISK_KEY_OLD)
                            || alert.is(AlertType.DISK_UNENCRYPTED)
                            || alert.is(AlertType.DISK_RESTORED))
                .map(Alert::summary)
                .distinct(),
            capacity.warnings(0).stream())
        .toList();
  }
}
