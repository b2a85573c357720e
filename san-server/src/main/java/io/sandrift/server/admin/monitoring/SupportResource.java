package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.monitoring.SupportBundle.ServerFiles;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.monitoring.support.ServerReport;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.monitoring.AlertList;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/support-bundle}: collects all servers' reports and logs and the cluster's
 * status into one ZIP file for troubleshooting.
 */
public final class SupportResource implements AdminResource {
  private static final Topic<ReportQuery, ServerFiles> TOPIC =
      PeerQueries.topic("admin.support", ReportQuery.class, ServerFiles.class);
  private static final String ALERTS = "/v1/alerts";

  private static final int MAX_LOG_CHARACTERS = 1 << 20;
  private static final int MAX_LOG_CHARACTERS_IN_ALL = 16 << 20;
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

  /** Commands wait a minute for the answer. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);

  /** The answers that a bundle holds, the most important first. None of them has a secret. */
  private static final List<String> STATUS =
      List.of(
          "/v1/cluster",
          ALERTS,
          "/v1/audit?kind=all&limit=1000",
          "/v1/audit/status",
          "/v1/volumes?limit=1000",
          "/v1/sessions?limit=1000",
          "/v1/capacity",
          "/v1/load?details=true",
          "/v1/load/history",
          "/v1/disks",
          "/v1/scrub",
          "/v1/trash",
          "/v1/backups",
          "/v1/mirrors",
          "/v1/policies",
          "/v1/limits",
          "/v1/assignments",
          "/v1/notifications/channels",
          "/v1/notifications/silences");

  /** These wait for ZooKeeper when it is away. */
  private static final List<String> STATUS_IN_ZOOKEEPER =
      List.of("/v1/operations", "/v1/repartition/plans");

  record ReportQuery(int mostLogCharacters) {}

  private final ServerReport own;
  private final Supplier<Map<ServerId, PeerQueries.Reply<ServerFiles>>> reports;
  private final ZooKeeperStatus zookeeper;
  private final InstantSource clock;
  private final Semaphore making = new Semaphore(1);

  /** Also registers the handler for other servers' queries. */
  public SupportResource(
      ServerReport own,
      Supplier<List<Member>> members,
      PeerQueries peers,
      ZooKeeperStatus zookeeper,
      InstantSource clock) {
    this.own = own;
    this.zookeeper = zookeeper;
    this.clock = clock;
    this.reports = () -> ask(peers, members.get().stream().map(Member::id).toList());
    peers.serve(
        TOPIC, (from, question) -> new ServerFiles(own.files(question.mostLogCharacters())));
  }

  /** For a server that waits for a recovery, and can't ask the others. */
  public SupportResource(ServerReport own, InstantSource clock) {
    this.own = own;
    this.zookeeper = ZooKeeperStatus.ALWAYS;
    this.clock = clock;
    this.reports =
        () ->
            Map.of(
                own.server(),
                new PeerQueries.Reply<>(new ServerFiles(own.files(MAX_LOG_CHARACTERS)), ""));
  }

  private static Map<ServerId, PeerQueries.Reply<ServerFiles>> ask(
      PeerQueries peers, List<ServerId> servers) {
    int share =
        Math.min(MAX_LOG_CHARACTERS, MAX_LOG_CHARACTERS_IN_ALL / Math.max(1, servers.size()));
    return peers.askAll(servers, TOPIC, new ReportQuery(share), REPORT_TIMEOUT);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("supportBundle", "/v1/support-bundle")
        .get("/v1/support-bundle", Role.ADMIN, exchange -> answer(exchange, routes));
  }

  private void answer(Exchange exchange, AdminRoutes routes) throws Exception {
    if (!making.tryAcquire()) {
      throw new Problem(503, "this server is making another bundle; repeat in a moment");
    }
    try {
      SupportBundle bundle = new SupportBundle(own.server(), clock.instant(), own.redaction());
      reports.get().forEach(bundle::addServer);
      addStatus(bundle, exchange, routes);
      exchange
          .context()
          .contentType("application/zip")
          .header("Content-Disposition", "attachment; filename=\"" + bundle.name() + ".zip\"")
          .header("Cache-Control", "no-store")
          .result(bundle.finish());
    } finally {
      making.release();
    }
  }

  private void addStatus(SupportBundle bundle, Exchange exchange, AdminRoutes routes) {
    Instant end = clock.instant().plus(STATUS_TIMEOUT);
    for (String request : Stream.concat(STATUS.stream(), STATUS_IN_ZOOKEEPER.stream()).toList()) {
      String file = request.replaceAll("^/v1/|\\?.*", "").replace('/', '-') + ".json";
      try {
        if (STATUS_IN_ZOOKEEPER.contains(request)) {
          zookeeper.require();
        }
        if (clock.instant().isAfter(end)) {
          throw new Problem(504, "the other answers took too long");
        }
        Optional<JsonNode> answer = routes.read(exchange, request);
        answer.ifPresent(view -> bundle.addStatus(file, view));
        if (answer.isPresent() && request.equals(ALERTS)) {
          bundle.addDownServers(AnswerJson.read(answer.get(), AlertList.class));
        }
      } catch (Exception e) {
        FaultHandler.reportIfBug("Collecting a support bundle", e);
        bundle.lacks(file, e instanceof Problem ? String.valueOf(e.getMessage()) : e.toString());
      }
    }
  }
}
