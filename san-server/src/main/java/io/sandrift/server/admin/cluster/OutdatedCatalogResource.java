package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.ServerHealthView;
import io.sandrift.volume.api.monitoring.AlertList;
import io.sandrift.volume.api.monitoring.AlertView;
import io.sandrift.volume.api.monitoring.HealthView;
import java.time.Instant;
import java.util.List;

/**
 * Replaces the normal admin API while a server waits for the catalog (the cluster's metadata in
 * ZooKeeper) to be recovered because it is outdated.
 *
 * <p>Status, alerts and metrics report the problem. Every other request gets 503, and never 404: a
 * program must not conclude that its volume is gone. This must be the last resource registered with
 * its server.
 */
public final class OutdatedCatalogResource implements AdminResource {
  private final ServerId self;
  private final String zookeeper;
  private final String problem;
  private final Instant since;

  /**
   * @param zookeeper the connect string
   * @param problem what is wrong, and what to do
   */
  public OutdatedCatalogResource(ServerId self, String zookeeper, String problem, Instant since) {
    this.self = self;
    this.zookeeper = zookeeper;
    this.problem = problem;
    this.since = since;
  }

  /** A running server's resources describe these routes. */
  @Override
  public void routes(AdminRoutes routes) {
    routes
        .page("/health/live", Role.ANYONE, exchange -> exchange.answer(HealthView.live()))
        .page("/health/ready", Role.ANYONE, exchange -> exchange.answer(503, notReady()))
        .page("/v1/whoami", Role.VIEWER.orPrefix(), UsersResource::whoami)
        .page("/v1/cluster", Role.VIEWER, exchange -> exchange.answer(cluster()))
        .page("/v1/alerts", Role.VIEWER, exchange -> exchange.answer(alerts()))
        .page(
            "/metrics",
            Role.VIEWER,
            exchange ->
                exchange.context().contentType("text/plain; version=0.0.4").result(metrics()))
        .otherwise(
            "/v1/<rest>",
            Role.VIEWER,
            exchange -> {
              throw new Problem(503, "catalog-outdated", problem);
            });
  }

  private HealthView notReady() {
    return HealthView.readiness(List.of(problem), List.of());
  }

  private ClusterStatusView cluster() {
    return new ClusterStatusView(
        OpenEnum.of(ClusterStatusView.Health.FAILING),
        true,
        self.value(),
        null,
        new ClusterStatusView.ZooKeeper(zookeeper, true, null, null),
        List.of(ServerHealthView.failed(self.value())),
        List.of(),
        null,
        new ClusterStatusView.Diagnosis(List.of(problem), null, List.of(), null));
  }

  private AlertList alerts() {
    return new AlertList(
        List.of(
            new AlertView(
                AlertType.CATALOG_OUTDATED.toString(),
                "critical",
                self.value(),
                since,
                problem,
                null)));
  }

  private static String metrics() {
    return "# TYPE sandrift_alerts gauge\nsandrift_alerts{alert=\""
        + AlertType.CATALOG_OUTDATED
        + "\"} 1\n";
  }
}
