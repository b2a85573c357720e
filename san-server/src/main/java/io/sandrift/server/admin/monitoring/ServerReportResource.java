package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.core.type.TypeReference;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.monitoring.support.ServerReport;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.monitoring.ServerLogView;
import io.sandrift.volume.api.monitoring.ServerSettingsView;
import io.sandrift.volume.api.monitoring.ServerUsageView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/servers/{id}/usage}, {@code /settings} and {@code /log}: parts of one server's
 * support report. That server removes the secrets before it answers.
 */
public final class ServerReportResource implements AdminResource {
  private static final Topic<PeerQueries.Nothing, ServerUsageView> USAGE =
      PeerQueries.topic("admin.usage", PeerQueries.Nothing.class, ServerUsageView.class);
  private static final Topic<PeerQueries.Nothing, ServerSettingsView> SETTINGS =
      PeerQueries.topic("admin.settings", PeerQueries.Nothing.class, ServerSettingsView.class);
  private static final Topic<PeerQueries.Nothing, ServerLogView> LOG =
      PeerQueries.topic("admin.log", PeerQueries.Nothing.class, ServerLogView.class);
  private static final int MAX_LOG_CHARACTERS = 128 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<List<Member>> members;
  private final PeerQueries peers;

  /** Also registers the handler for other servers' queries. */
  public ServerReportResource(ServerReport own, Supplier<List<Member>> members, PeerQueries peers) {
    this.members = members;
    this.peers = peers;
    peers.serve(USAGE, (from, request) -> ServerReport.usage());
    peers.serve(SETTINGS, (from, request) -> settings(own));
    peers.serve(LOG, (from, request) -> new ServerLogView(own.log(MAX_LOG_CHARACTERS)));
  }

  private static ServerSettingsView settings(ServerReport own) {
    return new ServerSettingsView(
        Json.MAPPER.convertValue(own.settings(), new TypeReference<Map<String, String>>() {}));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .get("/v1/servers/{id}/usage", Role.VIEWER, exchange -> answer(exchange, USAGE))
        .get("/v1/servers/{id}/settings", Role.ADMIN, exchange -> answer(exchange, SETTINGS))
        .get("/v1/servers/{id}/log", Role.ADMIN, exchange -> answer(exchange, LOG));
  }

  private void answer(Exchange exchange, Topic<PeerQueries.Nothing, ? extends Record> topic) {
    String id = exchange.path("id");
    ServerId server =
        members.get().stream()
            .map(Member::id)
            .filter(each -> each.value().equals(id))
            .findFirst()
            .orElseThrow(() -> new Problem(404, "no server '" + id + "' is running"));
    Record view = peers.ask(server, topic, new PeerQueries.Nothing(), TIMEOUT);
    exchange.context().header("Cache-Control", "no-store");
    exchange.answer(view);
  }
}
