package io.sandrift.server.admin.monitoring;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.volume.api.monitoring.AlertList;
import io.sandrift.volume.api.monitoring.AlertView;
import io.sandrift.volume.dashboard.Manual;
import java.time.Instant;

/**
 * Serves {@code /v1/alerts}: lists the alerts that are open now. Past alerts are in the audit log.
 */
public final class AlertsResource implements AdminResource {
  private final Alerts alerts;

  public AlertsResource(Alerts alerts) {
    this.alerts = alerts;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.link("alerts", "/v1/alerts").get("/v1/alerts", Role.VIEWER, this::list);
  }

  private void list(Exchange exchange) {
    exchange.answer(new AlertList(alerts.open().stream().map(AlertsResource::view).toList()));
  }

  private static AlertView view(Alert alert) {
    return new AlertView(
        alert.name(),
        alert.severity(),
        alert.server(),
        Instant.ofEpochMilli(alert.sinceMillis()),
        alert.summary(),
        Manual.procedure(alert.name()));
  }
}
