package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.Views;
import java.util.Objects;

/** Serves {@code /v1/server}: describes the server that receives the request. */
public final class ServerResource implements AdminResource {

  private final ServerStatus status;

  public ServerResource(ServerStatus status) {
    this.status = Objects.requireNonNull(status);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("server", "/v1/server")
        .get("/v1/server", Role.VIEWER, exchange -> exchange.answer(Views.server(status)));
  }
}
