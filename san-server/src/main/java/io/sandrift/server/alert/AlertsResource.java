package io.sandrift.server.alert;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.AdminResource;
import io.sandrift.server.admin.AdminRoutes;
import io.sandrift.server.admin.Coordination;
import io.sandrift.server.admin.Exchange;
import io.sandrift.server.admin.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** {@code /v1/alerts}: the alerts that are open now. Past ones are in the audit log. */
public final class AlertsResource implements AdminResource {
  private final Alerts alerts;
  private final Coordination coordination;

  public AlertsResource(Alerts alerts, Coordination coordination) {
    this.alerts = alerts;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.link("alerts", "/v1/alerts").get("/v1/alerts", Role.VIEWER, this::list);
  }

  private void list(Exchange exchange) {
    List<Alert> open = new ArrayList<>();
    coordination
        .awaySince()
        .map(Instant::toEpochMilli)
        .ifPresent(
            since ->
                open.add(
                    Alert.of(
                        new Finding(
                            AlertType.ZOOKEEPER_AWAY,
                            "ZooKeeper can't be reached, so other alerts are neither raised nor cleared; check that it runs"),
                        "",
                        since,
                        since)));
    open.addAll(alerts.open());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode views = answer.putArray("alerts");
    for (Alert alert : open) {
      views
          .addObject()
          .put("name", alert.name())
          .put("severity", alert.severity())
          .put("server", alert.server())
          .put("since", Instant.ofEpochMilli(alert.sinceMillis()).toString())
          .put("summary", alert.summary());
    }
    exchange.answer(answer);
  }
}
