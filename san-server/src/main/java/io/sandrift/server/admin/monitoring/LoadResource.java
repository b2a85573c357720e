package io.sandrift.server.admin.monitoring;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.ResourceLoad;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import io.sandrift.load.service.InstanceRating;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.service.NodeReport;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.ServerPoint;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.load.view.TrendPoint;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.monitoring.alert.LoadFindings;
import io.sandrift.volume.api.monitoring.LoadHistoryView;
import io.sandrift.volume.api.monitoring.LoadView;
import io.sandrift.volume.api.monitoring.NodeLoadView;
import io.sandrift.volume.api.monitoring.ServerLoadView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/load}: reports the current load of all servers and its recent history, as this
 * server sees them.
 */
public final class LoadResource implements AdminResource {

  private static final int MAX_POINTS = 600;

  private final Supplier<SystemLoad> load;
  private final Predicate<ServerId> isAside;
  private final Supplier<List<TrendPoint>> trend;
  private final Supplier<List<NodeReport>> nodes;

  /**
   * @param trend how the load varied lately, oldest first
   * @param nodes the machines whose control processes report them, by name
   */
  public LoadResource(
      Supplier<SystemLoad> load,
      Predicate<ServerId> isAside,
      Supplier<List<TrendPoint>> trend,
      Supplier<List<NodeReport>> nodes) {
    this.isAside = isAside;
    this.nodes = Objects.requireNonNull(nodes);
    this.load = Objects.requireNonNull(load);
    this.trend = Objects.requireNonNull(trend);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("load", "/v1/load")
        .get("/v1/load", Role.VIEWER, exchange -> exchange.answer(view(exchange.flag("details"))))
        .get(
            "/v1/load/history",
            Role.VIEWER,
            exchange -> {
              int most = exchange.number("points", 1, MAX_POINTS, MAX_POINTS);
              exchange.answer(history(trend.get(), most));
            });
  }

  private LoadView view(boolean hasDetails) {
    return view(
        load.get(), isAside, hasDetails, nodes.get().stream().map(LoadResource::node).toList());
  }

  /**
   * The load for the event {@code load}, without details and nodes.
   *
   * @param isAside whether the planner, rather than an administrator's drain, is keeping sessions
   *     off a server
   */
  public static LoadView summary(SystemLoad load, Predicate<ServerId> isAside) {
    return view(load, isAside, false, null);
  }

  private static LoadView view(
      SystemLoad load,
      Predicate<ServerId> isAside,
      boolean hasDetails,
      @Nullable List<NodeLoadView> nodes) {
    List<ServerLoadView> servers =
        load.servers().values().stream()
            .map(server -> server(server, isAside.test(server.server()), hasDetails))
            .toList();
    return new LoadView(
        load.at(),
        rounded(load.mean()),
        rounded(load.max()),
        rounded(load.imbalance()),
        servers,
        nodes);
  }

  private static ServerLoadView server(ServerLoad server, boolean isAside, boolean hasDetails) {
    Map<String, Double> parts = new LinkedHashMap<>();
    for (Pressure.Part part : Pressure.Part.values()) {
      parts.put(lowerCase(part), rounded(server.pressure().parts().getOrDefault(part, 0.0)));
    }
    Sample sample = server.sample();
    Sample detailed = hasDetails ? sample : null;
    return new ServerLoadView(
        server.server().value(),
        lowerCase(server.liveness()),
        server.isDraining() && !isAside,
        isAside ? true : null,
        server.services().stream().sorted().toList(),
        server.heardAt(),
        rounded(server.pressure().value()),
        rounded(server.predicted()),
        lowerCase(server.pressure().largest()),
        parts,
        server.sessions(),
        sample == null ? null : measurements(sample),
        sample == null ? null : waits(sample),
        sample == null ? null : impairment(server),
        detailed == null
            ? null
            : detailed.resources().stream().map(LoadResource::resource).toList(),
        detailed == null ? null : detailed.clients().stream().map(LoadResource::client).toList());
  }

  private static ServerLoadView.Measurements measurements(Sample sample) {
    return new ServerLoadView.Measurements(
        new ServerLoadView.Traffic(
            rounded(sample.inFlight()),
            rounded(sample.knee()),
            rounded(sample.readsPerSecond()),
            rounded(sample.writesPerSecond()),
            Math.round(sample.readBytesPerSecond()),
            Math.round(sample.writtenBytesPerSecond())),
        new ServerLoadView.Latency(
            rounded(sample.latencyP50Micros()),
            rounded(sample.latencyP99Micros()),
            rounded(sample.unloadedP99Micros())),
        new ServerLoadView.Usage(
            rounded(sample.cpu()),
            rounded(sample.network()),
            sample.dirtyBytes(),
            rounded(sample.flushMillis()),
            rounded(sample.storeStalled()),
            rounded(sample.gcPause()),
            sample.usedBytes(),
            sample.capacityBytes()));
  }

  private static ServerLoadView.@Nullable Waits waits(Sample sample) {
    Waits waits = sample.waits();
    return waits == null
        ? null
        : new ServerLoadView.Waits(
            rounded(waits.linkMillis()),
            rounded(waits.peersMillis()),
            rounded(waits.diskMillis()),
            rounded(waits.processorMillis()),
            rounded(waits.failedShare()),
            rounded(waits.onLink()),
            rounded(waits.heldByHosts()));
  }

  private static ServerLoadView.@Nullable Impairment impairment(ServerLoad server) {
    Impairment impairment = server.impairment();
    return impairment == null
        ? null
        : new ServerLoadView.Impairment(
            lowerCase(impairment.cause()), LoadFindings.describe(server.server(), impairment));
  }

  private static NodeLoadView node(NodeReport node) {
    return new NodeLoadView(
        node.node(),
        node.at(),
        rounded(node.load()),
        node.instances().stream().map(LoadResource::instance).toList(),
        node.intakes().stream().map(LoadResource::intake).toList());
  }

  private static NodeLoadView.Instance instance(InstanceRating instance) {
    return new NodeLoadView.Instance(
        instance.instance().value(),
        lowerCase(instance.status()),
        rounded(instance.pressure()),
        rounded(instance.rating()));
  }

  private static NodeLoadView.Intake intake(NodeIntake intake) {
    ServerId server = intake.intake();
    return new NodeLoadView.Intake(
        intake.service(), server == null ? null : server.value(), intake.epoch());
  }

  private static ServerLoadView.Resource resource(ResourceLoad load) {
    return new ServerLoadView.Resource(
        load.resource(),
        rounded(load.operationsPerSecond()),
        Math.round(load.bytesPerSecond()),
        rounded(load.queue()));
  }

  private static ServerLoadView.Client client(SessionLoad load) {
    Map<String, Double> locality = new LinkedHashMap<>();
    load.locality().forEach((server, share) -> locality.put(server.value(), rounded(share)));
    return new ServerLoadView.Client(
        load.session(),
        load.client(),
        load.service(),
        load.since(),
        rounded(load.operationsPerSecond()),
        Math.round(load.bytesPerSecond()),
        rounded(load.queue()),
        rounded(load.linkMillis()),
        rounded(load.failedShare()),
        locality);
  }

  private static LoadHistoryView history(List<TrendPoint> points, int most) {
    return new LoadHistoryView(
        points.stream().skip(Math.max(0, points.size() - most)).map(LoadResource::point).toList());
  }

  private static LoadHistoryView.Point point(TrendPoint point) {
    Map<String, LoadHistoryView.Server> servers = new LinkedHashMap<>();
    point.servers().forEach((server, was) -> servers.put(server.value(), point(was)));
    return new LoadHistoryView.Point(
        point.at(),
        rounded(point.mean()),
        rounded(point.max()),
        rounded(point.imbalance()),
        point.sessions(),
        servers);
  }

  private static LoadHistoryView.Server point(ServerPoint point) {
    Map<String, Double> parts = new LinkedHashMap<>();
    point.pressure().parts().forEach((part, value) -> parts.put(lowerCase(part), rounded(value)));
    return new LoadHistoryView.Server(
        rounded(point.pressure().value()),
        rounded(point.operationsPerSecond()),
        Math.round(point.bytesPerSecond()),
        parts);
  }

  /** Rounds to three decimals, which exceeds the precision of the measurements. */
  private static double rounded(double value) {
    return Math.rint(value * 1000) / 1000;
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
