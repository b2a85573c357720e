package io.sandrift.server.admin.mirrors;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.snapshots.SnapshotsResource;
import io.sandrift.server.admin.volumes.LineageLookup;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorSettings;
import io.sandrift.volume.api.mirrors.MirrorDrill;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.Volume;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Serves {@code /v1/mirrors}: creates, shows, tests and deletes mirrors, and changes their roles.
 */
public final class MirrorsResource implements AdminResource {

  private static final String ALL = "/v1/mirrors";
  private static final String ONE = ALL + "/{mirror}";

  private final Mirroring mirroring;
  private final LineageLookup volumes;
  private final SnapshotsResource.Consumers consumers;
  private final ZooKeeperStatus coordination;

  public MirrorsResource(
      Mirroring mirroring,
      LineageLookup volumes,
      SnapshotsResource.Consumers consumers,
      ZooKeeperStatus coordination) {
    this.mirroring = mirroring;
    this.volumes = volumes;
    this.consumers = consumers;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("mirrors", ALL)
        .get(ALL, Role.VIEWER, exchange -> exchange.answer(mirroring.views().list()))
        .post(ALL, Role.ADMIN, this::create)
        .get(ONE, Role.VIEWER, this::show)
        .delete(ONE, Role.ADMIN, this::delete)
        .put(ONE + "/properties", Role.ADMIN, this::set)
        .post(ONE + "/demote", Role.ADMIN, this::demote)
        .post(ONE + "/promote", Role.ADMIN, this::promote)
        .post(
            ONE + "/adopt",
            Role.ADMIN,
            withoutFields(
                name ->
                    mirroring.commands().adopt(name, volume -> consumers.vacate(volume, false))))
        .post(ONE + "/release", Role.ADMIN, this::release)
        .post(ONE + "/prune", Role.ADMIN, this::prune)
        .post(ONE + "/sync", Role.OPERATOR, withoutFields(mirroring.commands()::sync))
        .post(ONE + "/verify", Role.OPERATOR, withoutFields(mirroring.commands()::verify))
        .post(ONE + "/test", Role.OPERATOR, this::test);
  }

  private void create(Exchange exchange) {
    coordination.require();
    RequestBody body = exchange.body("name", "pair", "volumes", "label", "intervalSeconds");
    MirrorSettings settings =
        new MirrorSettings(
            body.integer("intervalSeconds", MirrorSettings.DEFAULT_INTERVAL.toSeconds()),
            body.text("label", ""));
    Mirror mirror =
        mirroring.commands().create(body.text("name"), body.text("pair"), volumes(body), settings);
    exchange.created(ALL + "/" + mirror.name(), view(exchange, mirror));
  }

  private void show(Exchange exchange) {
    exchange.answer(mirroring.views().named(name(exchange), exchange.flag("refresh")));
  }

  private void set(Exchange exchange) {
    RequestBody body = exchange.body("intervalSeconds", "volumes", "keepSeconds");
    if (!body.has("intervalSeconds") && !body.has("volumes") && !body.has("keepSeconds")) {
      throw new Problem(422, "say what to change: intervalSeconds, volumes, keepSeconds");
    }
    Mirror mirror =
        mirroring
            .commands()
            .set(
                name(exchange),
                number(body, "intervalSeconds"),
                body.has("volumes") ? Optional.of(volumes(body)) : Optional.empty(),
                number(body, "keepSeconds"));
    exchange.answer(view(exchange, mirror));
  }

  private static OptionalLong number(RequestBody body, String field) {
    return body.has(field) ? OptionalLong.of(body.integer(field)) : OptionalLong.empty();
  }

  private void release(Exchange exchange) {
    String name = name(exchange);
    List<Volume> named = volumes(exchange.optionalBody("volumes"));
    exchange.answer(view(exchange, mirroring.points().release(name, named)));
  }

  private void prune(Exchange exchange) {
    String through = exchange.optionalBody("through").text("through", "");
    exchange.answer(view(exchange, mirroring.points().prune(name(exchange), through)));
  }

  private void delete(Exchange exchange) {
    mirroring
        .commands()
        .delete(name(exchange), exchange.flag("force"), exchange.flag("deletePoints"));
    exchange.done();
  }

  private void demote(Exchange exchange) {
    boolean isForced = exchange.optionalBody("force").bool("force", false);
    exchange.answer(
        view(
            exchange,
            mirroring
                .roles()
                .demote(name(exchange), volume -> consumers.vacate(volume, isForced))));
  }

  private void promote(Exchange exchange) {
    RequestBody body = exchange.optionalBody("force", "acceptLoss", "point");
    if (!body.bool("force", false)) {
      if (body.has("point")) {
        throw new Problem(422, "point needs force, since the writes after that point are left out");
      }
      exchange.answer(view(exchange, mirroring.roles().promote(name(exchange))));
      return;
    }
    Mirror mirror =
        mirroring
            .roles()
            .force(name(exchange), body.text("point", ""), body.bool("acceptLoss", false));
    ObjectNode opened = Json.MAPPER.createObjectNode();
    mirror
        .newestPoint()
        .ifPresent(
            point -> opened.put("point", point.name()).put("dataAsOf", point.asOf().toString()));
    exchange.changed(Json.MAPPER.createObjectNode(), opened);
    exchange.answer(view(exchange, mirror));
  }

  private void test(Exchange exchange) {
    RequestBody body = exchange.optionalBody("suffix", "point", "withLabels");
    MirrorDrill drill =
        mirroring
            .drills()
            .test(
                name(exchange),
                body.text("point", ""),
                body.text("suffix", "-test"),
                body.bool("withLabels", false));
    drill.clones().forEach(exchange::concerns);
    exchange.answer(201, drill);
  }

  private AdminRoutes.Endpoint withoutFields(Function<String, Mirror> action) {
    return exchange -> {
      exchange.expectNoFields();
      exchange.answer(view(exchange, action.apply(name(exchange))));
    };
  }

  private List<Volume> volumes(RequestBody body) {
    return body.texts("volumes").stream()
        .distinct()
        .limit(Mirror.MAX_VOLUMES + 1)
        .map(volumes::volume)
        .toList();
  }

  private String name(Exchange exchange) {
    coordination.require();
    return exchange.path("mirror");
  }

  /** Also lets the audit log find the request under the mirror's volumes. */
  private MirrorView view(Exchange exchange, Mirror mirror) {
    MirrorView view = mirroring.views().of(mirror);
    view.volumes().forEach(exchange::concerns);
    return view;
  }
}
