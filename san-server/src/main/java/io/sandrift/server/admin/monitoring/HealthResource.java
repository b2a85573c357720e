package io.sandrift.server.admin.monitoring;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.Readiness;
import io.sandrift.volume.api.monitoring.HealthView;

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
        .get("/health/live", Role.ANYONE, exchange -> exchange.answer(HealthView.live()))
        .get(
            "/health/ready",
            Role.ANYONE,
            exchange -> {
              Readiness.Verdict verdict = readiness.now();
              exchange.answer(
                  verdict.reasons().isEmpty() ? 200 : 503,
                  HealthView.readiness(verdict.reasons(), verdict.warnings()));
            });
  }
}
