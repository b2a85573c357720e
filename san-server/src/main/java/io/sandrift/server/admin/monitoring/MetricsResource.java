package io.sandrift.server.admin.monitoring;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.monitoring.metrics.PrometheusPage;
import java.util.Objects;

/** Serves {@code /metrics}: this server's metrics in the Prometheus text format. */
public final class MetricsResource implements AdminResource {

  private final PrometheusPage page;

  public MetricsResource(PrometheusPage page) {
    this.page = Objects.requireNonNull(page);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("metrics", "/metrics")
        .get(
            "/metrics",
            Role.VIEWER,
            exchange -> exchange.context().contentType(page.contentType()).result(page.bytes()));
  }
}
