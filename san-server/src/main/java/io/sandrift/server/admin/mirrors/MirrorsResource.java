package io.sandrift.server.admin.mirrors;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.snapshots.SnapshotsResource;
import io.sandrift.server.admin.volumes.LineageLookup;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorSettings;
import io.sandrift.volume.api.mirrors.DemotionRequest;
import io.sandrift.volume.api.mirrors.MirrorChangeRequest;
import io.sandrift.volume.api.mirrors.MirrorDrill;
import io.sandrift.volume.api.mirrors.MirrorDrillRequest;
import io.sandrift.volume.api.mirrors.MirrorPruneRequest;
import io.sandrift.volume.api.mirrors.MirrorReleaseRequest;
import io.sandrift.volume.api.mirrors.MirrorRequest;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PromotionRequest;
import io.sandrift.volume.catalog.Volume;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
    MirrorRequest body = exchange.body(MirrorRequest.class);
    MirrorSettings settings = new MirrorSettings(body.intervalSeconds(), body.label());
    Mirror mirror =
        mirroring.commands().create(body.name(), body.pair(), volumes(body.volumes()), settings);
    exchange.created(ALL + "/" + mirror.name(), view(exchange, mirror));
  }

  private void show(Exchange exchange) {
    exchange.answer(mirroring.views().named(name(exchange), exchange.flag("refresh")));
  }

  private void set(Exchange exchange) {
    MirrorChangeRequest body = exchange.body(MirrorChangeRequest.class);
    if (body.intervalSeconds() == null && body.volumes() == null && body.keepSeconds() == null) {
      throw new Problem(422, "say what to change: intervalSeconds, volumes, keepSeconds");
    }
    Mirror mirror =
        mirroring
            .commands()
            .set(
                name(exchange),
                number(body.intervalSeconds()),
                Optional.ofNullable(body.volumes()).map(this::volumes),
                number(body.keepSeconds()));
    exchange.answer(view(exchange, mirror));
  }

  private static OptionalLong number(@Nullable Long value) {
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private void release(Exchange exchange) {
    String name = name(exchange);
    List<Volume> named = volumes(exchange.optionalBody(MirrorReleaseRequest.class).volumes());
    exchange.answer(view(exchange, mirroring.points().release(name, named)));
  }

  private void prune(Exchange exchange) {
    String through = exchange.optionalBody(MirrorPruneRequest.class).through();
    exchange.answer(view(exchange, mirroring.points().prune(name(exchange), through)));
  }

  private void delete(Exchange exchange) {
    mirroring
        .commands()
        .delete(name(exchange), exchange.flag("force"), exchange.flag("deletePoints"));
    exchange.done();
  }

  private void demote(Exchange exchange) {
    boolean isForced = exchange.optionalBody(DemotionRequest.class).force();
    exchange.answer(
        view(
            exchange,
            mirroring
                .roles()
                .demote(name(exchange), volume -> consumers.vacate(volume, isForced))));
  }

  private void promote(Exchange exchange) {
    PromotionRequest body = exchange.optionalBody(PromotionRequest.class);
    if (!body.force()) {
      if (body.point().isPresent()) {
        throw new Problem(422, "point needs force, since the writes after that point are left out");
      }
      exchange.answer(view(exchange, mirroring.roles().promote(name(exchange))));
      return;
    }
    Mirror mirror =
        mirroring.roles().force(name(exchange), body.point().orElse(""), body.acceptLoss());
    ObjectNode opened = Json.MAPPER.createObjectNode();
    mirror
        .newestPoint()
        .ifPresent(
            point -> opened.put("point", point.name()).put("dataAsOf", point.asOf().toString()));
    exchange.changed(Json.MAPPER.createObjectNode(), opened);
    exchange.answer(view(exchange, mirror));
  }

  private void test(Exchange exchange) {
    MirrorDrillRequest body = exchange.optionalBody(MirrorDrillRequest.class);
    MirrorDrill drill =
        mirroring.drills().test(name(exchange), body.point(), body.suffix(), body.withLabels());
    drill.clones().forEach(exchange::concerns);
    exchange.answer(201, drill);
  }

  private AdminRoutes.Endpoint withoutFields(Function<String, Mirror> action) {
    return exchange -> {
      exchange.expectNoFields();
      exchange.answer(view(exchange, action.apply(name(exchange))));
    };
  }

  private List<Volume> volumes(List<String> names) {
    return names.stream().distinct().limit(Mirror.MAX_VOLUMES + 1).map(volumes::volume).toList();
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
