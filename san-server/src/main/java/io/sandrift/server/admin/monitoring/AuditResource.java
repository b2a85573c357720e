package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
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
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditQuery;
import io.sandrift.server.monitoring.audit.forward.AuditCopies;
import io.sandrift.server.monitoring.audit.forward.AuditCoverage;
import io.sandrift.server.monitoring.audit.forward.ReplacedLogs;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.audit.AuditEntryView;
import io.sandrift.volume.api.audit.AuditView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/audit}: searches the cluster's audit log. Each server keeps its own log, and
 * perhaps copies of others. The queried server merges them, and names the servers whose logs are
 * missing.
 */
public final class AuditResource implements AdminResource {

  private static final Topic<Search, Found> TOPIC =
      PeerQueries.topic("admin.audit", Search.class, Found.class);
  private static final int DEFAULT_ENTRIES = 100;
  private static final int MAX_ENTRIES = 1000;

  /**
   * An {@link AuditQuery} as it is sent.
   *
   * @param withCopies always true, since a server of 0.8 otherwise answers in an older form
   */
  record Search(
      String kinds,
      String user,
      String action,
      String volume,
      Instant since,
      Instant until,
      int limit,
      boolean withCopies) {

    static Search of(AuditQuery query) {
      return new Search(
          String.join(",", Views.texts(query.kinds())),
          query.user(),
          query.action(),
          query.volume(),
          query.since(),
          query.until(),
          query.limit(),
          true);
    }

    AuditQuery query() {
      return new AuditQuery(AuditKind.parse(kinds), user, action, volume, since, until, limit);
    }
  }

  /**
   * One server's entries, including those in its copies of other servers' logs.
   *
   * @param completeLogs see {@link AuditCopies#completeLogs}; null from a server of 0.8
   */
  record Found(
      List<JsonNode> entries,
      List<AuditView.Copy> copies,
      @Nullable Map<String, Instant> completeLogs) {}

  private final AuditLog log;
  private final AuditCopies copies;
  private final ReplacedLogs replacedLogs;
  private final ServerStatus status;
  private final PeerQueries peers;
  private final Function<Instant, SortedMap<String, Instant>> goneSince;
  private final InstantSource clock;

  /**
   * @param goneSince gives the servers that ran since a time and don't now, and when they left
   */
  public AuditResource(
      AuditLog log,
      AuditCopies copies,
      ReplacedLogs replacedLogs,
      ServerStatus status,
      PeerQueries peers,
      Function<Instant, SortedMap<String, Instant>> goneSince,
      InstantSource clock) {
    this.goneSince = goneSince;
    this.log = Objects.requireNonNull(log);
    this.copies = copies;
    this.replacedLogs = replacedLogs;
    this.status = Objects.requireNonNull(status);
    this.peers = Objects.requireNonNull(peers);
    this.clock = clock;
    peers.serve(TOPIC, (from, question) -> own(question.query()));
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
    GatheredReplies<Found> gathered = GatheredReplies.ask(status, peers, TOPIC, Search.of(query));
    List<Found> found = gathered.views();
    List<AuditEntryView> entries =
        query.choose(found.stream().flatMap(each -> each.entries().stream())).stream()
            .map(entry -> view(AuditJson.described(entry, titles::of)))
            .toList();
    // A full result ends at its oldest entry, so earlier gaps don't matter.
    Instant since =
        entries.size() >= query.limit() ? entries.get(entries.size() - 1).at() : query.since();
    AuditCoverage coverage =
        AuditCoverage.of(
                absent(query, since, gathered),
                found.stream().flatMap(each -> each.copies().stream()).toList())
            .withReplaced(
                needsEveryLog(query) ? replacedLogs.since(since) : List.of(),
                found.stream().flatMap(each -> Stream.ofNullable(each.completeLogs())).toList());
    exchange.answer(new AuditView(entries, coverage.missing(), coverage.copies()));
  }

  private Map<MissingServer, Instant> absent(
      AuditQuery query, Instant since, GatheredReplies<Found> gathered) {
    Map<MissingServer, Instant> absent = new LinkedHashMap<>();
    gathered.missing().forEach(server -> absent.put(server, clock.instant()));
    if (needsEveryLog(query)) {
      goneSince
          .apply(since)
          .forEach(
              (server, left) ->
                  absent.put(
                      new MissingServer(
                          server,
                          "server "
                              + server
                              + " isn't running, and keeps the changes and logins that went to it"),
                      left));
    }
    return absent;
  }

  /** Every server records the entries of the other kinds. */
  private static boolean needsEveryLog(AuditQuery query) {
    return query.kinds().contains(AuditKind.CHANGE) || query.kinds().contains(AuditKind.LOGIN);
  }

  private static AuditEntryView view(JsonNode entry) {
    try {
      return AnswerJson.read(entry, AuditEntryView.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Found own(AuditQuery query) throws IOException {
    List<JsonNode> own = log.newest(query);
    // A copy is listed before it is searched, so that the entries are as complete as it says.
    List<AuditView.Copy> kept = copies.list();
    Map<String, Instant> completeLogs = copies.completeLogs();
    return new Found(
        query.choose(Stream.concat(own.stream(), copies.search(query).stream())),
        kept,
        completeLogs);
  }

  private static Set<AuditKind> kinds(Exchange exchange) {
    return Problem.checked(400, () -> AuditKind.parse(exchange.parameter("kind").orElse("change")));
  }
}
