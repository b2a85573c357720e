package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.sessions.Detachments;
import io.sandrift.volume.api.volumes.RenameRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeTransitions;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves {@code /v1/volumes/{name}/name} and {@code /protection}: renames a volume, and turns its
 * protection against deletion and rollback on or off.
 */
public final class VolumeStatusResource implements AdminResource {
  private static final String PROTECTION = "/v1/volumes/{name}/protection";

  private final VolumeCatalog catalog;
  private final VolumeTransitions transitions;
  private final Detachments detachments;
  private final Consumer<Volume> requireManageable;
  private final Consumer<Volume> requireUnprotectable;
  private final Function<Volume, VolumeView> views;
  private final ZooKeeperStatus coordination;

  /**
   * @param views see {@link VolumeViews#settledView}
   */
  public VolumeStatusResource(
      VolumeCatalog catalog,
      VolumeTransitions transitions,
      Detachments detachments,
      Consumer<Volume> requireManageable,
      Consumer<Volume> requireUnprotectable,
      Function<Volume, VolumeView> views,
      ZooKeeperStatus coordination) {
    this.catalog = catalog;
    this.transitions = transitions;
    this.detachments = detachments;
    this.requireManageable = requireManageable;
    this.requireUnprotectable = requireUnprotectable;
    this.views = views;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .put("/v1/volumes/{name}/name", Role.ADMIN.orPrefix(), this::rename)
        .put(PROTECTION, Role.OPERATOR.orPrefix(), exchange -> protect(exchange, true))
        .delete(PROTECTION, Role.ADMIN.orPrefix(), exchange -> protect(exchange, false));
  }

  private void rename(Exchange exchange) {
    coordination.require();
    VolumeName name = VolumesResource.newName(exchange.body(RenameRequest.class).name());
    Volume before = VolumesResource.find(exchange, catalog);
    requireManageable.accept(before);
    // A platform would ask for its fence under the old name, and take the 404 for success.
    detachments.requireNone(before, "its platform knows it by this name, so detach it first");
    exchange.context().header("Location", "/v1/volumes/" + name);
    answer(exchange, before, transitions.rename(before, name));
  }

  private void protect(Exchange exchange, boolean isOn) {
    coordination.require();
    exchange.expectNoFields();
    Volume before = VolumesResource.find(exchange, catalog);
    if (!isOn) {
      requireUnprotectable.accept(before);
    }
    answer(exchange, before, transitions.protect(before, isOn));
  }

  private void answer(Exchange exchange, Volume before, Volume after) {
    exchange.changed(audited(before), audited(after));
    exchange.answer(views.apply(after));
  }

  private static ObjectNode audited(Volume volume) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("name", volume.name().value())
        .put("protected", volume.status().isProtected());
  }
}
