package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.replication.repair.ComparisonReport;
import io.sandrift.server.replication.repair.CopyComparer;
import io.sandrift.server.replication.repair.DamageReport;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.server.store.scrub.ScrubProgress;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/scrub}: starts a scrub, which verifies all stored blocks and compares replicas,
 * and reports each server's progress and the damage found.
 */
public final class ScrubResource implements AdminResource {

  private static final String PATH = "/v1/scrub";
  private static final String TOPIC = "admin.scrub";
  private static final long MIN_RATE = 1 << 20;

  private final ServerStatus status;
  private final PeerQueries peers;
  private final DiskScrubs scrubber;
  private final Supplier<DamageReport> damage;
  private final CopyComparer comparer;

  /** Also registers the handler for other servers' queries. */
  public ScrubResource(
      ServerStatus status,
      PeerQueries peers,
      DiskScrubs scrubber,
      Supplier<DamageReport> damage,
      CopyComparer comparer) {
    this.status = status;
    this.peers = peers;
    this.scrubber = scrubber;
    this.damage = damage;
    this.comparer = comparer;
    peers.serve(TOPIC, (from, question) -> answer(question));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("scrub", PATH)
        .get(PATH, Role.VIEWER, this::show)
        .post(PATH, Role.OPERATOR, this::begin);
  }

  private void show(Exchange exchange) {
    exchange.answer(
        ask(exchange.parameter("server").orElse(""), JsonNodeFactory.instance.objectNode()));
  }

  private void begin(Exchange exchange) {
    RequestBody body = exchange.body("server", "bytesPerSecond", "keepPrimary");
    long rate = body.integer("bytesPerSecond", 0);
    if (body.has("bytesPerSecond") && rate < MIN_RATE) {
      throw new Problem(422, "the rate is " + rate + " bytes a second; give 1MiB or more");
    }
    exchange.answer(
        ask(
            body.text("server", ""),
            JsonNodeFactory.instance
                .objectNode()
                .put("begin", true)
                .put("bytesPerSecond", rate)
                .put("keepPrimary", body.bool("keepPrimary", false))));
  }

  /**
   * @param server empty for all
   */
  private JsonNode ask(String server, JsonNode question) {
    List<Member> members =
        status.members().stream()
            .filter(member -> server.isEmpty() || member.id().value().equals(server))
            .toList();
    if (members.isEmpty()) {
      throw new Problem(
          404, "no server '" + server + "' is running; 'sandrift server list' shows them");
    }
    List<ServerId> asked = members.stream().map(Member::id).toList();
    GatheredReplies all =
        GatheredReplies.from(peers.askAll(asked, TOPIC, question, UsageQuery.TIMEOUT));
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    answer.putArray("servers").addAll(all.views());
    return answer.set("missing", all.missing());
  }

  private JsonNode answer(JsonNode question) {
    if (question.path("begin").asBoolean()) {
      if (question.path("keepPrimary").asBoolean()) {
        comparer.keepPrimaryOnce();
      }
      scrubber.begin(question.path("bytesPerSecond").asLong());
    }
    // Read in this order, so that a finished pass is reported with all its findings.
    ScrubProgress progress = scrubber.progress();
    boolean isComparing = comparer.isRunning();
    DamageReport report = damage.get();
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("server", status.self().id().value())
            .put(
                "state",
                progress.isRunning()
                    ? "running"
                    : isComparing ? "comparing" : report.isRepairing() ? "mending" : "idle")
            .put("doneBytes", progress.doneBytes())
            .put("totalBytes", progress.totalBytes())
            .put("bytesPerSecond", progress.bytesPerSecond())
            .put("foundBlocks", report.foundBlocks())
            .put("damagedBlocks", report.damagedBlocks());
    if (progress.ended() != null) {
      view.put("lastEnded", progress.ended().truncatedTo(ChronoUnit.SECONDS).toString());
    }
    ArrayNode ranges = view.putArray("damage");
    for (DamageReport.Loss loss : report.losses()) {
      ranges
          .addObject()
          .put("offset", loss.offset())
          .put("length", loss.length())
          .set("names", Views.names(loss.names()));
    }
    view.set("comparison", view(comparer.report()));
    return view;
  }

  private static ObjectNode view(ComparisonReport report) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("differingBytes", report.differingBytes())
            .put("unrepairedBytes", report.unrepairedBytes())
            .put("skippedPartitions", report.skippedPartitions());
    ArrayNode ranges = view.putArray("ranges");
    for (ComparisonReport.Differing range : report.ranges()) {
      ranges
          .addObject()
          .put("copyAt", range.server().value())
          .put("offset", range.offset())
          .put("length", range.length())
          .put("repaired", range.isRepaired())
          .set("names", Views.names(range.names()));
    }
    return view;
  }
}
