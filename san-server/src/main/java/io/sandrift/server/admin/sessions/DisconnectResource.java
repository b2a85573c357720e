package io.sandrift.server.admin.sessions;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.volume.api.sessions.EndedSessionView;

/**
 * Serves {@code /v1/sessions/{id}/disconnect}: disconnects an iSCSI session, on whichever server it
 * is.
 */
public final class DisconnectResource implements AdminResource {

  private final Distribution distribution;
  private final SessionTerminator ending;

  public DisconnectResource(Distribution distribution, SessionTerminator ending) {
    this.distribution = distribution;
    this.ending = ending;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.post("/v1/sessions/{id}/disconnect", Role.OPERATOR, this::disconnect);
  }

  private void disconnect(Exchange exchange) {
    String id = exchange.path("id");
    SessionInfo session =
        DistributionCalls.answerTo(distribution.session(id))
            .orElseThrow(
                () ->
                    new Problem(
                        404,
                        "there is no session '"
                            + Exchange.shortened(id)
                            + "'; 'sandrift session list' shows the ids"));
    exchange.concerns(session.volume());
    String reason = "disconnected by " + exchange.caller().name();
    if (!ending.end(session, reason)) {
      throw new Problem(
          409,
          "not-disconnected",
          session.server()
              + " did not end the session: it has just left, or that server doesn't answer or"
              + " needs an upgrade; see 'sandrift session list', and repeat");
    }
    exchange.answer(
        new EndedSessionView(
            session.id(), session.client(), session.address(), session.volume(), session.server()));
  }
}
