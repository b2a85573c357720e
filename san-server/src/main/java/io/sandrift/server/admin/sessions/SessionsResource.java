package io.sandrift.server.admin.sessions;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Problem;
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
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.sessions.AssignmentList;
import io.sandrift.volume.api.sessions.AssignmentView;
import io.sandrift.volume.api.sessions.MoveRequest;
import io.sandrift.volume.api.sessions.SessionList;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    String next = page.slice().next();
    exchange.answer(
        new SessionList(
            page.slice().elements().stream().map(session -> view(session, null, null)).toList(),
            page.total(),
            next.isEmpty() ? null : next,
            missing(page.silent())));
  }

  /** Names the servers whose sessions a view lacks, if there are any. */
  public static List<MissingServer> missing(List<ServerId> silent) {
    return silent.stream()
        .map(
            server ->
                new MissingServer(
                    server.value(), server + " doesn't answer, and may serve more sessions"))
        .toList();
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

  private SessionView detailed(String id) {
    SessionInfo session =
        DistributionCalls.answerTo(distribution.session(id))
            .orElseThrow(() -> new Problem(404, "there is no session '" + id + "'"));
    return view(
        session,
        data.of(session),
        views(DistributionCalls.answerTo(distribution.assignments(id, MAX_DECISIONS))));
  }

  private void move(Exchange exchange) {
    MoveRequest body = exchange.body(MoveRequest.class);
    ServerId to = Problem.checked(422, () -> new ServerId(body.to()));
    String id = exchange.path("id");
    DistributionCalls.answerTo(distribution.session(id))
        .ifPresent(session -> exchange.concerns(session.volume()));
    String reason = body.reason();
    if (exchange.prefersAsync()) {
      SessionView session = detailed(id);
      exchange.accepted(
          moves.begin(id, to, reason, exchange.caller().name(), exchange.trace()), session);
      return;
    }
    DistributionCalls.within(distribution.transfer(id, to, reason, exchange.trace()), MOVE_TIMEOUT);
    exchange.answer(detailed(id));
  }

  private void assignments(Exchange exchange) {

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
    exchange.answer(new AssignmentList(views(found)));
  }

  private SessionView view(
      SessionInfo session,
      SessionView.@Nullable Data here,
      @Nullable List<AssignmentView> decisions) {
    Assignment why = session.why();
    return new SessionView(
        session.id(),
        session.client(),
        session.isid(),
        session.address(),
        session.volume(),
        session.target(),
        session.service(),
        session.server(),
        Instant.ofEpochMilli(session.sinceMillis()),
        session.commands(),
        session.bytesRead(),
        session.bytesWritten(),
        session.movingTo(),
        session.drainObstacle() == null ? session.loginRefusal() : session.drainObstacle(),
        why == null ? null : view(why),
        zones.of(session),
        here,
        decisions);
  }

  private static List<AssignmentView> views(List<Assignment> decisions) {
    return decisions.stream().map(SessionsResource::view).toList();
  }

  static AssignmentView view(Assignment each) {
    return new AssignmentView(
        Instant.ofEpochMilli(each.atMillis()),
        each.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        each.session(),
        each.client(),
        each.volume(),
        each.service(),
        each.from(),
        each.to(),
        each.policy(),
        each.by(),
        each.reason(),
        each.trace() == null ? "" : each.trace(),
        each.numbers(),
        expected(each.numbers()),
        MoveGain.in(each.numbers())
            .map(
                gain ->
                    new AssignmentView.Gain(
                        gain.hasHurt(), view(gain.before()), view(gain.after())))
            .orElse(null));
  }

  private static AssignmentView.@Nullable Expected expected(Map<String, Double> numbers) {
    Double linkAfter = numbers.get("link.after");
    return linkAfter == null
        ? null
        : new AssignmentView.Expected(
            rounded(numbers.getOrDefault("link.before", 0.0)),
            rounded(linkAfter),
            rounded(numbers.getOrDefault("share.toCopy", 0.0)));
  }

  private static AssignmentView.Service view(MoveGain.Performance service) {
    return new AssignmentView.Service(
        Math.round(service.operationsPerSecond()),
        Math.round(service.bytesPerSecond()),
        rounded(service.latencyMillis()),
        rounded(service.failedShare()));
  }

  private static double rounded(double value) {
    return Math.rint(1000 * value) / 1000;
  }
}
