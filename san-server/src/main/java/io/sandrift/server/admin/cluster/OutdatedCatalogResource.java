package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.ServerHealthView;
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
        .page("/health/live", Role.ANYONE, exchange -> exchange.answer(status("live")))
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

  private static ObjectNode status(String word) {
    return JsonNodeFactory.instance.objectNode().put("status", word);
  }

  private ObjectNode notReady() {
    ObjectNode view = status("not ready");
    view.putArray("reasons").add(problem);
    view.putArray("warnings");
    return view;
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

  private ObjectNode alerts() {
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    view.putArray("alerts")
        .addObject()
        .put("name", AlertType.CATALOG_OUTDATED.toString())
        .put("severity", "critical")
        .put("server", self.value())
        .put("since", since.toString())
        .put("summary", problem);
    return view;
  }

  private static String metrics() {
    return "# TYPE sandrift_alerts gauge\nsandrift_alerts{alert=\""
        + AlertType.CATALOG_OUTDATED
        + "\"} 1\n";
  }
}
