package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.Member;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.volume.api.cluster.LocalServerView;
import io.sandrift.volume.api.cluster.Registration;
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
        .get("/v1/server", Role.VIEWER, exchange -> exchange.answer(view()));
  }

  private LocalServerView view() {
    Member self = status.self();
    ServerStatus.StoreSpace store = status.store();
    return new LocalServerView(
        self.id().value(),
        registration(self),
        new LocalServerView.Store(store.capacityBytes(), store.allocatedBytes()),
        status.members().stream()
            .map(each -> new LocalServerView.Member(each.id().value(), registration(each)))
            .toList());
  }

  static Registration registration(Member member) {
    return new Registration(
        member.portals(),
        member.zone().isEmpty() ? null : member.zone(),
        member.peer(),
        member.admin(),
        member.version(),
        member.started());
  }
}
