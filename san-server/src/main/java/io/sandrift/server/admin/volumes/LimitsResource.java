package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.iscsi.qos.ClassLimits;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.RequestField;
import io.sandrift.volume.api.volumes.ClassLimitsList;
import io.sandrift.volume.api.volumes.ClassLimitsView;
import io.sandrift.volume.api.volumes.LimitsRequest;
import io.sandrift.volume.api.volumes.LimitsView;
import io.sandrift.volume.api.volumes.VolumeLimitsView;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Serves the QoS limits on IOPS and throughput: {@code /v1/volumes/{name}/limits} for one volume,
 * and {@code /v1/limits} for service classes.
 */
public final class LimitsResource implements AdminResource {

  private static final String OF_VOLUME = "/v1/volumes/{name}/limits";
  private static final String CLASSES = "/v1/limits";
  private static final String OF_CLASS = CLASSES + "/{service}";

  private final VolumeCatalog catalog;
  private final ClassLimits classes;
  private final VolumeTrafficQuery use;
  private final BiConsumer<Volume, Volume> requireChangeable;
  private final ZooKeeperStatus coordination;

  public LimitsResource(
      VolumeCatalog catalog,
      ClassLimits classes,
      VolumeTrafficQuery use,
      BiConsumer<Volume, Volume> requireChangeable,
      ZooKeeperStatus coordination) {
    this.catalog = catalog;
    this.classes = classes;
    this.use = use;
    this.requireChangeable = requireChangeable;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("limits", CLASSES)
        .get(
            OF_VOLUME,
            Role.VIEWER.orPrefix(),
            exchange -> exchange.answer(view(volume(exchange), exchange.caller())))
        .put(
            OF_VOLUME,
            Role.OPERATOR.orPrefix(),
            exchange -> changeVolume(exchange, changes(exchange)))
        .delete(
            OF_VOLUME,
            Role.OPERATOR.orPrefix(),
            exchange -> changeVolume(exchange, Limits.NONE.json()))
        .get(CLASSES, Role.VIEWER, this::listClasses)
        .get(OF_CLASS, Role.VIEWER, exchange -> exchange.answer(view(serviceClass(exchange))))
        .put(OF_CLASS, Role.OPERATOR, exchange -> changeClass(exchange, changes(exchange)))
        .delete(OF_CLASS, Role.OPERATOR, exchange -> changeClass(exchange, Limits.NONE.json()));
  }

  private void changeVolume(Exchange exchange, ObjectNode changes) {
    Volume before = volume(exchange);
    requireChangeable.accept(before, Problem.checked(422, () -> before.changed(changes)));
    Volume after =
        Problem.checked(422, () -> catalog.change(before.name(), changes))
            .orElseThrow(() -> new Problem(404, "volume '" + before.name() + "' was deleted"));
    exchange.changed(before.live().limits().json(), after.live().limits().json());
    exchange.answer(view(after, exchange.caller()));
  }

  private void changeClass(Exchange exchange, ObjectNode changes) {
    coordination.require();
    String name = serviceClass(exchange);
    Limits before = classes.of(name);
    Limits after = Problem.checked(422, () -> classes.change(name, changes));
    exchange.changed(before.json(), after.json());
    exchange.answer(view(name));
  }

  private void listClasses(Exchange exchange) {
    exchange.answer(new ClassLimitsList(classes.names().stream().map(this::view).toList()));
  }

  private VolumeLimitsView view(Volume volume, Caller caller) {
    String serviceClass = volume.fixed().serviceClass();
    VolumeLimitsView.Temporary temporary =
        use.temporaryLimitOf(volume)
            .map(
                limit ->
                    new VolumeLimitsView.Temporary(
                        limit.maxIops(),
                        caller.sees(new VolumeName(limit.protects())) ? limit.protects() : null))
            .orElse(null);
    GatheredReplies<VolumeTrafficQuery.Rates> traffic = use.ask(List.of(volume));
    return new VolumeLimitsView(
        volume.name().value(),
        serviceClass,
        LimitsView.of(volume.live().limits()),
        LimitsView.of(classes.of(serviceClass)),
        temporary,
        use.limitsInForce(volume),
        VolumeTrafficQuery.sum(volume, traffic),
        traffic.missing());
  }

  private ClassLimitsView view(String serviceClass) {
    return new ClassLimitsView(serviceClass, LimitsView.of(classes.of(serviceClass)));
  }

  private Volume volume(Exchange exchange) {
    coordination.require();
    return VolumesResource.find(exchange, catalog);
  }

  private static String serviceClass(Exchange exchange) {
    return Problem.checked(422, () -> VolumeProperties.serviceClass(exchange.path("service")));
  }

  private static ObjectNode changes(Exchange exchange) {
    PropertyValues limits = exchange.body(LimitsRequest.class).properties();
    if (limits.isEmpty()) {
      throw new Problem(
          422, "say what to change: " + String.join(", ", RequestField.names(LimitsRequest.class)));
    }
    return limits.json();
  }
}
