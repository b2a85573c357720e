package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.Alerts;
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

    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode views = answer.putArray("alerts");
    for (Alert alert : alerts.open()) {
      views
          .addObject()
          .put("name", alert.name())
          .put("severity", alert.severity())
          .put("server", alert.server())
          .put("since", Instant.ofEpochMilli(alert.sinceMillis()).toString())
          .put("summary", alert.summary())
          .put("procedure", Manual.procedure(alert.name()));
    }
    exchange.answer(answer);
  }
}
