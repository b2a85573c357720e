package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.PlanBody;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.replication.repartition.PartitionRate;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.server.replication.repartition.Repartitioner.Answer;
import io.sandrift.server.replication.repartition.Repartitioner.Progress;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.repartition.PlanProgressView;
import io.sandrift.volume.api.repartition.PlanRateRequest;
import io.sandrift.volume.api.repartition.PlanRunList;
import io.sandrift.volume.api.repartition.PlanRunView;
import io.sandrift.volume.api.repartition.PlanView;
import io.sandrift.volume.api.repartition.RepartitionRequest;
import io.sandrift.volume.api.repartition.VolumeLoadView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.repartition.MoveReport;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.repartition.PlanState;
import io.sandrift.volume.repartition.Rebalance;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Serves {@code /v1/repartition}: computes plans that move partitions between servers, runs them,
 * and reports their progress. Also serves {@code /v1/volumes/<name>/load}, the load of each
 * partition, which is the input for rebalancing by load.
 */
public final class RepartitionResource implements AdminResource {

  static final String PLANS = "/v1/repartition/plans";

  private final Repartitioner repartitioner;
  private final VolumeCatalog catalog;

  public RepartitionResource(Repartitioner repartitioner, VolumeCatalog catalog) {
    this.repartitioner = Objects.requireNonNull(repartitioner);
    this.catalog = Objects.requireNonNull(catalog);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("repartition", PLANS)
        .post("/v1/repartition/plan", Role.OPERATOR, this::plan)
        .get(PLANS, Role.VIEWER, this::history)
        .postLong(PLANS, Role.OPERATOR, this::run)
        .get(PLANS + "/{id}", Role.VIEWER, this::show)
        .post(PLANS + "/{id}/pause", Role.OPERATOR, exchange -> act(exchange, repartitioner::pause))
        .post(
            PLANS + "/{id}/resume", Role.OPERATOR, exchange -> act(exchange, repartitioner::resume))
        .post(
            PLANS + "/{id}/undo",
            Role.OPERATOR,
            exchange -> act(exchange, id -> repartitioner.undo(id, exchange.caller().name())))
        .post(PLANS + "/{id}/cancel", Role.OPERATOR, this::cancel)
        .put(PLANS + "/{id}/rate", Role.OPERATOR, this::rate)
        .get("/v1/volumes/{name}/load", Role.VIEWER, this::load);
  }

  private void plan(Exchange exchange) {
    PlanRequest request = request(exchange.body(RepartitionRequest.class));
    exchange.answer(PlanView.estimated(computePlan(request), repartitioner.expectedRate()));
  }

  private Plan computePlan(PlanRequest request) {
    PlanResult planning = repartitioner.plan(request);
    if (planning instanceof PlanResult.Refused refused) {
      throw new Problem(409, "plan-refused", refused.reason());
    }
    return ((PlanResult.Planned) planning).plan();
  }

  private static PlanRequest request(RepartitionRequest body) {
    return Problem.checked(
        422,
        () ->
            new PlanRequest(
                servers(body.add()),
                servers(body.remove()),
                Rebalance.valueOf(body.rebalance().toUpperCase(Locale.ROOT)),
                Set.copyOf(body.volumes().stream().map(VolumeName::new).toList())));
  }

  private static Set<ServerId> servers(List<String> names) {
    return names.stream().map(ServerId::new).collect(Collectors.toSet());
  }

  private void run(Exchange exchange) {
    PlanBody body = exchange.planBody();
    body.rest().goal().volumes().forEach(exchange::concerns);
    long rate = body.rest().bytesPerSecond();
    Plan plan = body.plan() == null ? computePlan(request(body.rest().goal())) : body.plan();
    PlanRecord begun = done(repartitioner.run(plan, rate, exchange.caller().name()));
    exchange.accepted(PlanOperations.id(begun), recordView(begun));
  }

  private void history(Exchange exchange) {
    exchange.answer(
        new PlanRunList(
            repartitioner.history().stream().map(RepartitionResource::recordView).toList()));
  }

  private void show(Exchange exchange) {
    long id = id(exchange);
    Progress progress = repartitioner.progress(id).orElseThrow(() -> missing(id));
    Plan plan = progress.record().plan();
    double rate = progress.bytesPerSecond();
    long bytesLeft = Math.max(0, plan.bytes() - progress.bytesMoved());
    Long secondsLeft = rate > 0 ? Math.round(bytesLeft / rate) : null;
    exchange.answer(
        new PlanProgressView(
            recordView(progress.record()),
            progress.movesMade(),
            progress.bytesMoved(),
            Math.round(rate),
            secondsLeft,
            progress.reports().stream().map(RepartitionResource::activity).toList(),
            progress.obstacle().orElse(null),
            PlanView.of(plan)));
  }

  private static PlanProgressView.ServerActivity activity(MoveReport report) {
    return new PlanProgressView.ServerActivity(
        report.server().value(),
        report.activity(),
        report.copiedBytes(),
        report.totalBytes(),
        Math.round(report.bytesPerSecond()));
  }

  private void cancel(Exchange exchange) {
    boolean keep = exchange.flag("keep");
    act(exchange, id -> repartitioner.cancel(id, keep));
  }

  private void rate(Exchange exchange) {
    long rate = exchange.body(PlanRateRequest.class).bytesPerSecond();
    long plan = id(exchange);
    ObjectNode before = JsonNodeFactory.instance.objectNode();
    repartitioner.history().stream()
        .filter(record -> record.id() == plan)
        .forEach(record -> before.put("bytesPerSecond", record.bytesPerSecond()));
    act(exchange, id -> repartitioner.rate(id, rate));
    exchange.changed(before, before.objectNode().put("bytesPerSecond", rate));
  }

  private static void act(Exchange exchange, Function<Long, Answer> action) {
    exchange.answer(recordView(done(action.apply(id(exchange)))));
  }

  private static PlanRecord done(Answer answer) {
    if (answer instanceof Answer.Refused refused) {
      throw new Problem(409, "plan-refused", refused.reason());
    }
    if (answer instanceof Answer.Done done) {
      return done.record();
    }
    throw new Problem(404, "there is no such plan; 'sandrift repartition history' lists them");
  }

  private static PlanRunView recordView(PlanRecord record) {
    Plan plan = record.plan();
    return new PlanRunView(
        record.id(),
        plan.purpose(),
        new OpenEnum<>(word(record.state())),
        plan.moves().size(),
        plan.bytes(),
        record.bytesPerSecond(),
        record.by(),
        record.created(),
        record.note(),
        record.ended());
  }

  /** A plan's state as it is written. */
  static String word(PlanState state) {
    return PlanRunView.State.valueOf(state.name()).toString();
  }

  private void load(Exchange exchange) {
    Optional<Volume> found;
    try {
      found = catalog.find(new VolumeName(exchange.path("name")));
    } catch (IllegalArgumentException e) {
      found = Optional.empty();
    }
    Volume volume =
        found.orElseThrow(
            () -> new Problem(404, "there is no volume '" + exchange.path("name") + "'"));
    PartitionMap map =
        repartitioner
            .map(volume)
            .orElseThrow(
                () -> new Problem(409, "volume '" + volume.name() + "' has no partitions yet"));
    Map<Integer, PartitionRate> rates = repartitioner.load(volume);
    List<VolumeLoadView.PartitionLoad> partitions = new ArrayList<>();
    for (int p = 0; p < map.size(); p++) {
      PartitionRate rate = rates.get(p);
      partitions.add(
          new VolumeLoadView.PartitionLoad(
              p,
              map.entry(p).primary().value(),
              rate == null ? null : rate.operationsPerSecond(),
              rate == null ? null : rate.bytesPerSecond()));
    }
    exchange.answer(new VolumeLoadView(volume.name().value(), partitions));
  }

  private static long id(Exchange exchange) {
    String text = exchange.path("id");
    if (!text.matches("[0-9]{1,18}")) {
      throw new Problem(
          404, "there is no plan '" + Exchange.shortened(text) + "'; plans have numbers");
    }
    return Long.parseLong(text);
  }

  private static Problem missing(long id) {
    return new Problem(
        404, "there is no plan " + id + "; 'sandrift repartition history' lists them");
  }
}
