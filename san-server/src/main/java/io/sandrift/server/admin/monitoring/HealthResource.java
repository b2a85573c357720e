package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.Readiness;
import java.util.List;

/**
 * Serves the probes {@code /health/live} and {@code /health/ready}, which tell an orchestrator when
 * to restart this server, when to send it logins, and when it may stop the next server.
 */
public final class HealthResource implements AdminResource {

  private final Readiness readiness;

  public HealthResource(Readiness readiness) {
    this.readiness = readiness;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .get(
            "/health/live",
            Role.ANYONE,
            exchange ->
                exchange.answer(JsonNodeFactory.instance.objectNode().put("status", "live")))
        .get(
            "/health/ready",
            Role.ANYONE,
            exchange -> {
              Readiness.Verdict verdict = readiness.now();
              List<String> reasons = verdict.reasons();
              ObjectNode view =
                  JsonNodeFactory.instance
                      .objectNode()
                      .put("status", reasons.isEmpty() ? "ready" : "not ready");
              reasons.forEach(view.putArray("reasons")::add);
              verdict.warnings().forEach(view.putArray("warnings")::add);
              exchange.answer(reasons.isEmpty() ? 200 : 503, view);
            });
  }
}
