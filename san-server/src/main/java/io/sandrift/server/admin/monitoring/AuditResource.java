package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.AuditLog;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.RouteTitles;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditQuery;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Serves {@code /v1/audit}: searches the cluster's audit log. Each server keeps its own log. The
 * queried server merges them, and names the servers whose logs are missing.
 */
public final class AuditResource implements AdminResource {

  private static final String TOPIC = "admin.audit";
  private static final int DEFAULT_ENTRIES = 100;
  private static final int MAX_ENTRIES = 1000;

  private final AuditLog log;
  private final ServerStatus status;
  private final PeerQueries peers;
  private final Function<Instant, List<String>> goneSince;

  /**
   * @param goneSince gives the servers that ran since a time, and don't now
   */
  public AuditResource(
      AuditLog log,
      ServerStatus status,
      PeerQueries peers,
      Function<Instant, List<String>> goneSince) {
    this.goneSince = goneSince;
    this.log = Objects.requireNonNull(log);
    this.status = Objects.requireNonNull(status);
    this.peers = Objects.requireNonNull(peers);
    peers.serve(TOPIC, (from, question) -> own(AuditQuery.decode(question)));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("audit", "/v1/audit")
        .get("/v1/audit", Role.ADMIN, exchange -> show(exchange, routes.titles()));
  }

  private void show(Exchange exchange, RouteTitles titles) {
    AuditQuery query =
        new AuditQuery(
            kinds(exchange),
            exchange.parameter("user").orElse(""),
            exchange.parameter("action").orElse(""),
            exchange.parameter("volume").orElse("").toLowerCase(Locale.ROOT),
            exchange.time("since").orElse(Instant.EPOCH),
            exchange.time("until").orElse(Instant.MAX),
            exchange.number("limit", 1, MAX_ENTRIES, DEFAULT_ENTRIES));
    GatheredReplies gathered = GatheredReplies.ask(status, peers, TOPIC, query.encode());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode shown = answer.putArray("entries");
    query
        .choose(gathered.elements().stream())
        .forEach(entry -> shown.add(AuditJson.described(entry, titles::of)));
    if (query.kinds().contains(AuditKind.CHANGE) || query.kinds().contains(AuditKind.LOGIN)) {
      for (String server : goneSince.apply(query.since())) {
        gathered
            .missing()
            .addObject()
            .put("server", server)
            .put(
                "reason",
                "server "
                    + server
                    + " isn't running, and keeps the changes and logins that went to it");
      }
    }
    answer.set("missing", gathered.missing());
    exchange.answer(answer);
  }

  private ArrayNode own(AuditQuery query) {
    return JsonNodeFactory.instance.arrayNode().addAll(log.newest(query));
  }

  private static Set<AuditKind> kinds(Exchange exchange) {
    return Problem.checked(400, () -> AuditKind.parse(exchange.parameter("kind").orElse("change")));
  }
}
