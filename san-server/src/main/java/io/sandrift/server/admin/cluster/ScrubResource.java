package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.repair.ComparisonReport;
import io.sandrift.server.replication.repair.CopyComparer;
import io.sandrift.server.replication.repair.DamageReport;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.server.store.scrub.ScrubProgress;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.scrub.ScrubRequest;
import io.sandrift.volume.api.scrub.ScrubView;
import io.sandrift.volume.api.scrub.ServerScrubView;
import io.sandrift.volume.api.scrub.ServerScrubView.Comparison;
import io.sandrift.volume.api.scrub.ServerScrubView.Damage;
import io.sandrift.volume.api.scrub.ServerScrubView.Difference;
import io.sandrift.volume.api.scrub.ServerScrubView.State;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/scrub}: starts a scrub, which verifies all stored blocks and compares replicas,
 * and reports each server's progress and the damage found.
 */
public final class ScrubResource implements AdminResource {

  private static final String PATH = "/v1/scrub";
  private static final Topic<Order, ServerScrubView> TOPIC =
      PeerQueries.topic("admin.scrub", Order.class, ServerScrubView.class);
  private static final long MIN_RATE = 1 << 20;

  /**
   * Asks for a server's progress, and may begin a scrub first. Its fields are null if it doesn't.
   */
  record Order(
      @Nullable Boolean begin, @Nullable Long bytesPerSecond, @Nullable Boolean keepPrimary) {}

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
    exchange.answer(ask(exchange.parameter("server").orElse(""), new Order(null, null, null)));
  }

  private void begin(Exchange exchange) {
    ScrubRequest body = exchange.body(ScrubRequest.class);
    long rate = body.bytesPerSecond().orElse(0L);
    if (body.bytesPerSecond().isPresent() && rate < MIN_RATE) {
      throw new Problem(422, "the rate is " + rate + " bytes a second; give 1MiB or more");
    }
    exchange.answer(ask(body.server(), new Order(true, rate, body.keepPrimary())));
  }

  /**
   * @param server empty for all
   */
  private ScrubView ask(String server, Order question) {
    List<Member> members =
        status.members().stream()
            .filter(member -> server.isEmpty() || member.id().value().equals(server))
            .toList();
    if (members.isEmpty()) {
      throw new Problem(
          404, "no server '" + server + "' is running; 'sandrift server list' shows them");
    }
    List<ServerId> asked = members.stream().map(Member::id).toList();
    GatheredReplies<ServerScrubView> all =
        GatheredReplies.from(peers.askAll(asked, TOPIC, question, UsageQuery.TIMEOUT));
    return new ScrubView(all.views(), all.missing());
  }

  private ServerScrubView answer(Order question) {
    if (Boolean.TRUE.equals(question.begin())) {
      if (Boolean.TRUE.equals(question.keepPrimary())) {
        comparer.keepPrimaryOnce();
      }
      scrubber.begin(Objects.requireNonNullElse(question.bytesPerSecond(), 0L));
    }
    // Read in this order, so that a finished pass is reported with all its findings.
    ScrubProgress progress = scrubber.progress();
    boolean isComparing = comparer.isRunning();
    DamageReport report = damage.get();
    State state =
        progress.isRunning()
            ? State.RUNNING
            : isComparing ? State.COMPARING : report.isRepairing() ? State.REPAIRING : State.IDLE;
    Instant lastEnded =
        progress.ended() == null ? null : progress.ended().truncatedTo(ChronoUnit.SECONDS);
    List<Damage> ranges =
        report.losses().stream()
            .map(loss -> new Damage(loss.offset(), loss.length(), texts(loss.names())))
            .toList();
    return new ServerScrubView(
        status.self().id().value(),
        OpenEnum.of(state),
        progress.doneBytes(),
        progress.totalBytes(),
        progress.bytesPerSecond(),
        report.foundBlocks(),
        report.damagedBlocks(),
        lastEnded,
        ranges,
        view(comparer.report()));
  }

  private static Comparison view(ComparisonReport report) {
    List<Difference> ranges =
        report.ranges().stream()
            .map(
                range ->
                    new Difference(
                        range.server().value(),
                        range.offset(),
                        range.length(),
                        range.isRepaired(),
                        texts(range.names())))
            .toList();
    return new Comparison(
        report.differingBytes(), report.unrepairedBytes(), report.skippedPartitions(), ranges);
  }

  private static List<String> texts(Collection<?> names) {
    return names.stream().map(Object::toString).toList();
  }
}
