package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.LabelsRequest;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.RequestField;
import io.sandrift.volume.api.volumes.ResizeRequest;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeRequest;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.RequestedCopies;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.ReplicaChange;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves {@code /v1/volumes}: creates, lists, shows, changes and deletes volumes. */
public final class VolumesResource implements AdminResource {

  /** The most relatives that a refusal names. */
  private static final int MAX_NAMED = 10;

  private final VolumeCatalog catalog;
  private final VolumeViews views;
  private final VolumeCreation creations;
  private final ReplicaAdmission admission;
  private final LineageLookup lineageLookup;
  private final ChangeGuard changeGuard;
  private final DeletionRequests deletions;
  private final ZooKeeperStatus coordination;

  public VolumesResource(
      VolumeCatalog catalog,
      VolumeViews views,
      VolumeCreation creations,
      ReplicaAdmission admission,
      LineageLookup lineageLookup,
      ChangeGuard changeGuard,
      DeletionRequests deletions,
      ZooKeeperStatus coordination) {
    this.catalog = catalog;
    this.views = views;
    this.creations = creations;
    this.admission = admission;
    this.lineageLookup = lineageLookup;
    this.changeGuard = changeGuard;
    this.deletions = deletions;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {

    routes
        .link("volumes", "/v1/volumes")
        .get("/v1/volumes", Role.VIEWER.orPrefix(), this::list)
        .post("/v1/volumes", Role.OPERATOR.orPrefix(), this::create)
        .get("/v1/volumes/{name}", Role.VIEWER.orPrefix(), this::show)
        .patch("/v1/volumes/{name}", Role.OPERATOR.orPrefix(), this::change)
        .put("/v1/volumes/{name}/properties", Role.OPERATOR.orPrefix(), this::change)
        .put(
            "/v1/volumes/{name}/size",
            Role.OPERATOR.orPrefix(),
            exchange ->
                change(
                    exchange,
                    ResizeRequest.class,
                    body -> VolumeChangeRequest.of(body.properties())))
        .put(
            "/v1/volumes/{name}/labels",
            Role.OPERATOR.orPrefix(),
            exchange ->
                change(
                    exchange,
                    LabelsRequest.class,
                    body -> new VolumeChangeRequest(PropertyValues.NONE, body.labels())))
        .delete("/v1/volumes/{name}", Role.ADMIN.orPrefix(), this::delete);
  }

  private void list(Exchange exchange) {
    coordination.require();
    exchange.answer(views.page(exchange, catalog::list));
  }

  private void create(Exchange exchange) {
    coordination.require();
    VolumeRequest body = exchange.body(VolumeRequest.class);
    VolumeCatalog.Creation creation = creations.create(body, exchange.caller());
    Volume volume = creation.volume();
    views.settle(volume);
    if (volume.isBeingCopied()) {
      exchange.accepted(
          Clones.operationOf(volume),
          views.viewWithWarnings(volume, body.properties(), /* provisionsMore= */ true));
      return;
    }
    if (creation.created()
        && !volume.isClone()
        && volume.live().replicas() > 1
        && !exchange.prefersAsync()) {
      views.awaitCopies(volume);
    }
    exchange.context().header("Location", "/v1/volumes/" + volume.name());
    exchange.answer(
        creation.created() ? 201 : 200,
        views.viewWithWarnings(volume, body.properties(), /* provisionsMore= */ true));
  }

  private void show(Exchange exchange) {
    coordination.require();
    exchange.answer(views.viewWithPlaces(find(exchange, catalog)));
  }

  private void change(Exchange exchange) {
    change(exchange, VolumeChangeRequest.class, body -> body);
  }

  /** Changes the properties that a route's request may have. */
  private <T extends ApiRequest> void change(
      Exchange exchange, Class<T> type, Function<T, VolumeChangeRequest> meaning) {
    coordination.require();
    VolumeName name = name(exchange);
    VolumeChangeRequest body = meaning.apply(exchange.body(type));
    if (body.json().valueStream().allMatch(JsonNode::isNull)) {
      throw new Problem(422, "say what to change: " + String.join(", ", RequestField.names(type)));
    }
    boolean provisionsMore =
        body.properties().has(VolumeProperties.SIZE)
            || body.properties().has(VolumeProperties.REPLICAS);
    Volume volume;
    try {
      Volume before = find(exchange, catalog);
      JsonNode changes = withMinInSync(before, body);
      Volume after = before.changed(changes);
      admitChange(exchange.caller(), before, after);
      Supplier<Volume> change =
          () -> catalog.change(before, changes).orElseThrow(() -> missing(name));
      volume = changeGuard.within(exchange.caller(), before, after, change);
      exchange.changed(audited(before), audited(volume));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
    views.settle(volume);
    exchange.answer(views.viewWithWarnings(volume, body.properties(), provisionsMore));
  }

  /**
   * More replicas raise a default min-in-sync at once if enough copies are in sync. Otherwise
   * writes would wait, so the {@link CopyRaiser} does it later.
   */
  private JsonNode withMinInSync(Volume before, VolumeChangeRequest body) {
    ObjectNode changes = body.json();
    if (!body.properties().has(VolumeProperties.REPLICAS)) {
      return changes;
    }
    VolumeSpec after = before.changed(changes).spec();
    after
        .requested()
        .nextStep(after.live(), after.live().replicas(), () -> views.copiesInSync(before))
        .ifPresent(changes::setAll);
    return changes;
  }

  private static ObjectNode audited(Volume volume) {
    return VolumeProperties.write(volume.spec()).without(RequestedCopies.FIELD);
  }

  private void admitChange(Caller caller, Volume before, Volume after) {
    BooleanSupplier mayChangeRelatives =
        () -> lineageLookup.of(before).relativesOf(before).stream().allMatch(caller::sees);
    boolean changesDisks = !after.live().diskClass().equals(before.live().diskClass());
    boolean changesCompression =
        CompressionMode.of(after.live()) != CompressionMode.of(before.live());
    RequestedCopies requested = after.spec().requested();
    boolean changesRequest = !requested.equals(before.spec().requested());
    BooleanSupplier isOldest = () -> lineageLookup.of(before).oldest().equals(before.name());
    ReplicaChange.Verdict verdict =
        ReplicaChange.of(before.live(), after.live()).judge(mayChangeRelatives, isOldest);
    if (verdict == ReplicaChange.Verdict.REACHES_OTHERS
        || ((changesDisks || changesCompression || changesRequest)
            && !mayChangeRelatives.getAsBoolean())) {
      // An administrator can clone across a prefix.
      throw new Problem(
          403,
          "out-of-scope",
          "volume '%s' shares its copies with volumes that user '%s' may not change; ask an administrator"
              .formatted(before.name(), caller.name()));
    }
    admission.admitChange(before, after);
    if (changesDisks) {
      creations.admitDiskClass(after.spec());
    }
    if (verdict == ReplicaChange.Verdict.WEAKENS_ORIGIN
        || (requested.isLessThan(before.spec().requested()) && !isOldest.getAsBoolean())) {
      throw lowerAtOldest(before, after.live());
    }
  }

  private Problem lowerAtOldest(Volume volume, LiveProperties to) {
    NamedLineage family = lineageLookup.of(volume);
    List<String> relatives = family.relativesOf(volume).stream().map(VolumeName::value).toList();
    int named = Math.min(relatives.size(), MAX_NAMED);
    return new Problem(
        409,
        "volume-has-relatives",
        "volume '"
            + volume.name()
            + "' shares its replicas with "
            + String.join(", ", relatives.subList(0, named))
            + (named < relatives.size() ? " and " + (relatives.size() - named) + " more" : "")
            + "; 'sandrift volume set %s --replicas %d --min-in-sync %d' lowers them for all"
                .formatted(family.oldest(), to.replicas(), to.minInSync()));
  }

  private void delete(Exchange exchange) {
    coordination.require();
    VolumeName name = name(exchange);
    boolean force = exchange.flag("force");
    Volume volume = catalog.find(name).orElseThrow(() -> missing(name));
    deletions.delete(exchange, volume, force);
    exchange.changed(
        VolumeProperties.write(volume.spec()).retain("sizeBytes"),
        JsonNodeFactory.instance.objectNode());

    exchange.done();
  }

  /**
   * The volume that the path names.
   *
   * @throws Problem 404
   */
  public static Volume find(Exchange exchange, VolumeCatalog catalog) {
    return find(exchange.path("name"), catalog);
  }

  static Volume find(String text, VolumeCatalog catalog) {
    VolumeName name = name(text);
    return catalog.find(name).orElseThrow(() -> missing(name));
  }

  /**
   * The name that a request wants to give a volume.
   *
   * @throws Problem 422
   */
  static VolumeName newName(String text) {
    return Problem.checked(422, () -> new VolumeName(text).requireUnreserved());
  }

  private static VolumeName name(Exchange exchange) {
    return name(exchange.path("name"));
  }

  static VolumeName name(String text) {
    try {
      return new VolumeName(text);
    } catch (IllegalArgumentException e) {
      // No such volume can exist, so "not found" is true, and the detail says why.
      throw new Problem(404, String.valueOf(e.getMessage()));
    }
  }

  static Problem missing(VolumeName name) {
    return new Problem(404, "there is no volume '" + name + "'");
  }
}
