package io.sandrift.server.admin.sessions;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.distribution.Assignment;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.distribution.SessionPage;
import io.sandrift.server.distribution.SessionQuery;
import io.sandrift.server.distribution.policy.MoveGain;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/sessions}, which lists iSCSI sessions and moves them between servers, and
 * {@code /v1/assignments}, which explains why each client was assigned to its server.
 */
public final class SessionsResource implements AdminResource {

  /** Longer than a move's own timeouts. */
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(55);

  private static final int MAX_DECISIONS = 100;
  private static final int MAX_ASSIGNMENTS = 1000;

  private final Distribution distribution;
  private final MoveOperations moves;
  private final VolumeCatalog catalog;
  private final ServerStatus status;
  private final SessionZones zones;
  private final SessionData data;

  /**
   * @param catalog resolves the volume by which a request filters sessions
   * @param status validates the server by which a request filters sessions
   */
  public SessionsResource(
      Distribution distribution,
      MoveOperations moves,
      VolumeCatalog catalog,
      ServerStatus status,
      Zones zones,
      SessionData data) {
    this.zones = new SessionZones(zones, data);
    this.data = Objects.requireNonNull(data);
    this.catalog = Objects.requireNonNull(catalog);
    this.status = Objects.requireNonNull(status);
    this.distribution = Objects.requireNonNull(distribution);
    this.moves = Objects.requireNonNull(moves);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("sessions", "/v1/sessions")
        .link("assignments", "/v1/assignments")
        .get("/v1/sessions", Role.VIEWER, this::list)
        .get("/v1/sessions/{id}", Role.VIEWER, this::show)
        .post("/v1/sessions/{id}/move", Role.OPERATOR, this::move)
        .get("/v1/assignments", Role.VIEWER, this::assignments);
  }

  private void list(Exchange exchange) {
    String volume = exchange.parameter("volume").orElse("");
    String server = exchange.parameter("server").orElse("");
    String client = exchange.parameter("client").orElse("");
    ListRequest request = ListRequest.of(exchange);
    SessionQuery query =
        new SessionQuery(targetOf(volume), server, client, request.search(), request.sort());
    SessionPage page =
        DistributionCalls.answerTo(
            Problem.checked(
                400,
                () ->
                    distribution
                        .lists()
                        .page(query, request.after(), request.offset(), request.limit())));
    if (page.total() == 0) {
      requireVolume(volume);
      requireServer(server);
    }
    ObjectNode view = ListRequest.answer("sessions", page.slice(), page.total(), this::view);
    addMissingServers(view, page.silent());
    exchange.answer(view);
  }

  /** Names the servers whose sessions a view lacks, if there are any. */
  public static void addMissingServers(ObjectNode view, List<ServerId> silent) {
    for (ServerId server : silent) {
      view.withArray("missing")
          .addObject()
          .put("server", server.value())
          .put("reason", server + " doesn't answer, and may serve more sessions");
    }
  }

  /** Sessions are selected by the last part of their target, which a rename leaves alone. */
  private String targetOf(String name) {
    int end = name.contains(":") ? name.indexOf(':') : name.length();
    try {
      return catalog
          .find(new VolumeName(name.substring(0, end)))
          .map(volume -> volume.status().target() + name.substring(end))
          .orElse(name);
    } catch (IllegalArgumentException | CatalogException unknown) {
      return name;
    }
  }

  /** An empty list would say that nobody uses the volume, when its name was mistyped. */
  private void requireVolume(String name) {
    if (name.isEmpty()) {
      return;
    }
    try {
      if (catalog
          .find(name.contains(":") ? SnapshotName.parse(name).volume() : new VolumeName(name))
          .isEmpty()) {
        throw new Problem(404, "there is no volume '" + name + "'");
      }
    } catch (IllegalArgumentException e) {
      throw new Problem(404, "there is no volume '" + Exchange.shortened(name) + "'");
    } catch (CatalogException e) {
      // The volume's existence can't be checked now, but it is known to have no sessions.
    }
  }

  private void requireServer(String id) {
    List<String> known =
        status.members().stream().map(member -> member.id().value()).sorted().toList();
    if (!id.isEmpty() && !known.contains(id)) {
      throw new Problem(
          404,
          "there is no server '"
              + Exchange.shortened(id)
              + "' now; there are "
              + String.join(", ", known));
    }
  }

  private void show(Exchange exchange) {
    exchange.answer(detailed(exchange.path("id")));
  }

  private ObjectNode detailed(String id) {
    SessionInfo session =
        DistributionCalls.answerTo(distribution.session(id))
            .orElseThrow(() -> new Problem(404, "there is no session '" + id + "'"));
    ObjectNode view = view(session);
    data.addTo(view, session);
    var decisions = view.putArray("decisions");
    DistributionCalls.answerTo(distribution.assignments(id, MAX_DECISIONS))
        .forEach(each -> decisions.add(view(each)));
    return view;
  }

  private void move(Exchange exchange) {
    RequestBody body = exchange.body("to", "reason");
    ServerId to = Problem.checked(422, () -> new ServerId(body.text("to")));
    String id = exchange.path("id");
    DistributionCalls.answerTo(distribution.session(id))
        .ifPresent(session -> exchange.concerns(session.volume()));
    String reason = body.text("reason", "asked for by an administrator");
    if (exchange.prefersAsync()) {
      ObjectNode session = detailed(id);
      exchange.accepted(
          moves.begin(id, to, reason, exchange.caller().name(), exchange.trace()), session);
      return;
    }
    DistributionCalls.within(distribution.transfer(id, to, reason, exchange.trace()), MOVE_TIMEOUT);
    exchange.answer(detailed(id));
  }

  private void assignments(Exchange exchange) {
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    var list = view.putArray("assignments");
    int most = exchange.number("limit", 1, MAX_ASSIGNMENTS, MAX_DECISIONS);
    String session = exchange.parameter("session").orElse("");
    boolean ofDesignations = exchange.flag("designations");
    if (ofDesignations && !session.isEmpty()) {
      throw new Problem(400, "who became intake or master is no session's; leave out 'session'");
    }
    List<Assignment> found =
        ofDesignations
            ? distribution.designations(most)
            : DistributionCalls.answerTo(distribution.assignments(session, most));
    found.forEach(each -> list.add(view(each)));
    exchange.answer(view);
  }

  private ObjectNode view(SessionInfo session) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("id", session.id())
            .put("client", session.client())
            .put("isid", session.isid())
            .put("address", session.address())
            .put("volume", session.volume())
            .put("target", session.target())
            .put("serviceClass", session.service())
            .put("server", session.server())
            .put("since", Instant.ofEpochMilli(session.sinceMillis()).toString())
            .put("commands", session.commands())
            .put("bytesRead", session.bytesRead())
            .put("bytesWritten", session.bytesWritten())
            .put("movingTo", session.movingTo());
    String refusal =
        session.drainObstacle() == null ? session.loginRefusal() : session.drainObstacle();
    if (refusal != null) {
      view.put("loginRefusal", refusal);
    }
    @Nullable Assignment why = session.why();
    view.set("why", why == null ? null : view(why));
    return zones.addTo(view, session);
  }

  static ObjectNode view(Assignment each) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("at", Instant.ofEpochMilli(each.atMillis()).toString())
            .put("kind", each.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .put("session", each.session())
            .put("client", each.client())
            .put("volume", each.volume())
            .put("serviceClass", each.service())
            .put("from", each.from())
            .put("to", each.to())
            .put("policy", each.policy())
            .put("by", each.by())
            .put("reason", each.reason())
            .put("trace", each.trace() == null ? "" : each.trace());
    ObjectNode numbers = view.putObject("numbers");
    each.numbers().forEach(numbers::put);
    if (numbers.has("link.after")) {
      view.putObject("expected")
          .put("linkBefore", rounded(numbers.path("link.before").asDouble()))
          .put("linkAfter", rounded(numbers.path("link.after").asDouble()))
          .put("shareToCopy", rounded(numbers.path("share.toCopy").asDouble()));
    }
    MoveGain.in(each.numbers())
        .ifPresent(
            gain -> {
              ObjectNode gained = view.putObject("gain").put("hurt", gain.hasHurt());
              gained.set("before", view(gain.before()));
              gained.set("after", view(gain.after()));
            });
    return view;
  }

  private static ObjectNode view(MoveGain.Performance service) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("operationsPerSecond", Math.round(service.operationsPerSecond()))
        .put("bytesPerSecond", Math.round(service.bytesPerSecond()))
        .put("latencyMillis", rounded(service.latencyMillis()))
        .put("failedShare", rounded(service.failedShare()));
  }

  private static double rounded(double value) {
    return Math.rint(1000 * value) / 1000;
  }
}
