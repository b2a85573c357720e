package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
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
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.monitoring.ServerLogView;
import io.sandrift.volume.api.monitoring.ServerSettingsView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/servers/{id}/usage}, {@code /settings} and {@code /log}: parts of one server's
 * support report. That server removes the secrets before it answers.
 */
public final class ServerReportResource implements AdminResource {
  private static final String USAGE = "admin.usage";
  private static final String SETTINGS = "admin.settings";
  private static final String LOG = "admin.log";
  private static final int MAX_LOG_CHARACTERS = 128 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<List<Member>> members;
  private final PeerQueries peers;

  /** Also registers the handler for other servers' queries. */
  public ServerReportResource(ServerReport own, Supplier<List<Member>> members, PeerQueries peers) {
    this.members = members;
    this.peers = peers;
    peers.serve(USAGE, (from, request) -> AnswerJson.write(ServerReport.usage()));
    peers.serve(SETTINGS, (from, request) -> AnswerJson.write(settings(own)));
    peers.serve(
        LOG, (from, request) -> AnswerJson.write(new ServerLogView(own.log(MAX_LOG_CHARACTERS))));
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

  private void answer(Exchange exchange, String topic) {
    String id = exchange.path("id");
    ServerId server =
        members.get().stream()
            .map(Member::id)
            .filter(each -> each.value().equals(id))
            .findFirst()
            .orElseThrow(() -> new Problem(404, "no server '" + id + "' is running"));
    JsonNode view = peers.ask(server, topic, Json.MAPPER.createObjectNode(), TIMEOUT);
    exchange.context().header("Cache-Control", "no-store");
    exchange.answer(view);
  }
}
