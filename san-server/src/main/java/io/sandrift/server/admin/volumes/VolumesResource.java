package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import io.sandrift.volume.listing.Slice;
import io.sandrift.volume.redundancy.Redundancy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** {@code /v1/volumes}: create, list, show, grow and delete volumes. */
public final class VolumesResource implements AdminResource {

  /** How long a request waits for this server to serve, or forget, what it changed. */
  private static final Duration SETTLE_LIMIT = Duration.ofSeconds(10);

  /** How long a creation waits for the further copies; they are made all the same. */
  private static final Duration COPIES_LIMIT = Duration.ofSeconds(15);

  /** After so long a new volume is opened, so that it doesn't wait behind a rebuild of others. */
  private static final Duration TURN_LIMIT = Duration.ofSeconds(2);

  /** The most relatives that a refusal names. */
  private static final int MOST_NAMED = 10;

  private final VolumeCatalog catalog;
  private final ServedVolumes served;
  private final UsageQuery usageQuery;
  private final ZooKeeperStatus coordination;

  private final ReplicaAdmission admission;
  private final RedundancyQuery redundancies;
  private final LineageLookup lineageLookup;
  private final VolumeCreation creations;
  private final Quotas quotas;
  private final DeletionGuard deletionGuard;
  private final Deletions deletions;
  private final ServiceClasses classes;
  private MoreFields more = volumes -> volume -> JsonNodeFactory.instance.objectNode();

  /** Fields that another feature adds to the views of volumes. */
  @FunctionalInterface
  public interface MoreFields {
    /** Called once for all volumes of an answer; may ask other servers. */
    Function<Volume, ObjectNode> of(List<Volume> volumes);
  }

  /** Deletes a volume, and returns when this server has taken its target away. */
  @FunctionalInterface
  public interface Deletions {
    /**
     * @param isFinal whether to bypass the trash
     */
    void delete(Volume volume, boolean isFinal, boolean keepsSnapshots, boolean mayDisconnect);
  }

  private Supplier<List<String>> warnings = List::of;

  public VolumesResource(
      VolumeCatalog catalog,
      ServedVolumes served,
      UsageQuery usageQuery,
      ZooKeeperStatus coordination,
      VolumeAccess access,
      ReplicaAdmission admission,
      RedundancyQuery redundancies,
      LineageLookup lineageLookup,
      VolumeCreation.Cloning clones,
      DeletionGuard.SnapshotMounts mounts,
      ServiceClasses classes,
      Quotas quotas,
      Deletions deletions) {
    this.quotas = quotas;
    this.deletions = deletions;
    this.deletionGuard = new DeletionGuard(usageQuery, lineageLookup, mounts);
    this.classes = classes;
    this.lineageLookup = Objects.requireNonNull(lineageLookup);
    this.creations = new VolumeCreation(catalog, admission, access, lineageLookup, clones, quotas);
    this.redundancies = Objects.requireNonNull(redundancies);
    this.admission = Objects.requireNonNull(admission);

    this.catalog = Objects.requireNonNull(catalog);
    this.served = Objects.requireNonNull(served);
    this.usageQuery = Objects.requireNonNull(usageQuery);
    this.coordination = Objects.requireNonNull(coordination);
  }

  /** Adds these warnings to each answer that promises more space. */
  public VolumesResource warningOf(Supplier<List<String>> source) {
    warnings = source;
    return this;
  }

  /** Has each volume shown with these fields too; to be called before the server starts. */
  public VolumesResource showing(MoreFields fields) {
    more = fields;
    return this;
  }

  @Override
  public void routes(AdminRoutes routes) {
    String[] live =
        Stream.concat(fields(VolumeProperties.CHANGEABLE), Stream.of(Labels.FIELD))
            .toArray(String[]::new);
    routes
        .link("volumes", "/v1/volumes")
        .get("/v1/volumes", Role.VIEWER, this::list)
        .post("/v1/volumes", Role.OPERATOR, this::create)
        .get("/v1/volumes/{name}", Role.VIEWER, this::show)
        .patch("/v1/volumes/{name}", Role.OPERATOR, exchange -> change(exchange, live))
        .put("/v1/volumes/{name}/properties", Role.OPERATOR, exchange -> change(exchange, live))
        .put("/v1/volumes/{name}/size", Role.OPERATOR, exchange -> change(exchange, "sizeBytes"))
        .put(
            "/v1/volumes/{name}/multipath",
            Role.OPERATOR,
            exchange -> change(exchange, "multipath"))
        .put("/v1/volumes/{name}/labels", Role.OPERATOR, exchange -> change(exchange, Labels.FIELD))
        .delete("/v1/volumes/{name}", Role.ADMIN, this::delete);
  }

  /**
   * Adds the volume properties to the API description. The catalog declares them, for the commands
   * as well.
   */
  @Override
  public void describe(ObjectNode part) {
    ObjectNode schemas = part.withObject("/components/schemas");
    for (VolumeProperty property : VolumeProperties.ALL) {
      schemas.withObject("/VolumeSpec/properties").set(property.field(), property.schema());
      schemas.withObject("/Volume/properties").set(property.field(), property.schema());
    }
    for (VolumeProperty property : VolumeProperties.LIMITS) {
      schemas.withObject("/Limits/properties").set(property.field(), property.schema());
    }
    for (VolumeProperty property : VolumeProperties.CHANGEABLE) {
      schemas.withObject("/LiveProperties/properties").set(property.field(), property.schema());
    }
  }

  private void list(Exchange exchange) {
    coordination.require();
    VolumeSelection selection =
        ListRequest.checked(() -> new VolumeSelection(exchange, usageQuery, redundancies));
    List<Volume> volumes = catalog.list();
    Function<Volume, NamedLineage> familyOf = lineageLookup.ofAll(volumes);
    List<Volume> matching =
        selection.matching(volumes.stream().filter(each -> !each.isDeleted()).toList());
    Slice<Volume> page = selection.page(matching, familyOf);
    RedundancyQuery.Survey survey = redundancies.survey(page.elements());
    Function<Volume, ObjectNode> moreOf = more.of(page.elements());
    Map<VolumeId, UsageQuery.Share> totals =
        usageQuery.totals(page.elements().stream().map(Volume::id).toList());
    exchange.answer(
        ListRequest.answer(
            "volumes",
            page,
            matching.size(),
            volume ->
                view(
                        volume,
                        familyOf.apply(volume),
                        survey,
                        Objects.requireNonNull(totals.get(volume.id())))
                    .setAll(moreOf.apply(volume))));
  }

  private void create(Exchange exchange) {
    coordination.require();
    RequestBody body =
        exchange.body(
            Stream.concat(
                    Stream.of("name", "open", "from", "independent", Labels.FIELD),
                    fields(VolumeProperties.ALL))
                .toArray(String[]::new));
    VolumeCatalog.Creation creation = creations.create(body, exchange.caller());
    Volume volume = creation.volume();
    served.awaitOnline(volume, SETTLE_LIMIT);
    if (volume.isBeingCopied()) {
      exchange.accepted(
          Clones.operationOf(volume), warnedOfClass(warned(view(volume)), volume, body));
      return;
    }
    if (creation.created()
        && !volume.isClone()
        && volume.live().replicas() > 1
        && !exchange.isInAHurry()) {
      awaitCopies(volume);
    }
    exchange.context().header("Location", "/v1/volumes/" + volume.name());
    exchange.answer(
        creation.created() ? 201 : 200, warnedOfClass(warned(view(volume)), volume, body));
  }

  private void awaitCopies(Volume volume) {
    Predicate<Redundancy> areMade = now -> now.isComplete() || !now.hasEnoughServers();
    if (!redundancies.await(volume, areMade, TURN_LIMIT)) {
      redundancies.open(volume);
      redundancies.await(volume, areMade, COPIES_LIMIT.minus(TURN_LIMIT));
    }
  }

  private void show(Exchange exchange) {
    coordination.require();
    exchange.answer(view(find(exchange, catalog)));
  }

  /**
   * Changes some of these properties.
   *
   * @param fields those that the route takes
   */
  private void change(Exchange exchange, String... fields) {
    coordination.require();
    VolumeName name = name(exchange);
    RequestBody body = exchange.body(fields);
    if (Stream.of(fields).noneMatch(body::has)) {
      throw new Problem(422, "say what to change: " + String.join(", ", fields));
    }
    boolean promisesMore = body.has("sizeBytes") || body.has("replicas");
    Volume volume;
    try {
      Volume before = find(exchange, catalog);
      Volume after = before.changed(body.object());
      requireOwnRelatives(exchange.caller(), before, after.live());
      admission.admitChange(before, after);
      requireOldestToLower(before, after.live());
      Supplier<Volume> change =
          () -> catalog.change(before, body.object()).orElseThrow(() -> missing(name));
      volume =
          after.sizeBytes() > before.sizeBytes()
              ? quotas.within(exchange.caller(), name, after.sizeBytes(), change)
              : change.get();
      exchange.changed(
          VolumeProperties.write(before.spec()), VolumeProperties.write(volume.spec()));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
    served.awaitOnline(volume, SETTLE_LIMIT);
    exchange.answer(
        warnedOfClass(promisesMore ? warned(view(volume)) : view(volume), volume, body));
  }

  private ObjectNode warned(ObjectNode view) {
    warnings.get().forEach(warning -> view.withArray("warnings").add(warning));
    return view;
  }

  private ObjectNode warnedOfClass(ObjectNode view, Volume volume, RequestBody asked) {
    if (asked.has("serviceClass")) {
      classes.warningFor(volume).ifPresent(warning -> view.withArray("warnings").add(warning));
    }
    return view;
  }

  /** An administrator can clone across a prefix, and then both sides share their copies. */
  private void requireOwnRelatives(Caller caller, Volume volume, LiveProperties to) {
    LiveProperties from = volume.live();
    if ((to.replicas() != from.replicas() || to.minInSync() != from.minInSync())
        && !lineageLookup.of(volume).relativesOf(volume).stream().allMatch(caller::sees)) {
      throw new Problem(
          403,
          "out-of-scope",
          "volume '%s' shares its copies with volumes that user '%s' may not change; ask an administrator"
              .formatted(volume.name(), caller.name()));
    }
  }

  /** Relatives share their copies, so a change to a scratch clone would weaken its origin. */
  private void requireOldestToLower(Volume volume, LiveProperties to) {
    LiveProperties from = volume.live();
    if (to.replicas() >= from.replicas() && to.minInSync() >= from.minInSync()) {
      return;
    }
    NamedLineage family = lineageLookup.of(volume);
    VolumeName oldest = family.oldest();
    if (oldest.equals(volume.name())) {
      return;
    }
    List<String> relatives = family.relativesOf(volume).stream().map(VolumeName::value).toList();
    int named = Math.min(relatives.size(), MOST_NAMED);
    throw new Problem(
        409,
        "volume-has-relatives",
        "volume '"
            + volume.name()
            + "' shares its replicas with "
            + String.join(", ", relatives.subList(0, named))
            + (named < relatives.size() ? " and " + (relatives.size() - named) + " more" : "")
            + "; 'sandrift volume set %s --replicas %d --min-in-sync %d' lowers them for all"
                .formatted(oldest, to.replicas(), to.minInSync()));
  }

  private void delete(Exchange exchange) {
    coordination.require();
    VolumeName name = name(exchange);
    boolean force = exchange.flag("force");
    Volume volume = catalog.find(name).orElseThrow(() -> missing(name));
    boolean withSnapshots = exchange.flag("withSnapshots") || force;
    boolean keepSnapshots = exchange.flag("keepSnapshots");
    if (withSnapshots && keepSnapshots) {
      throw new Problem(
          400,
          "keepSnapshots contradicts withSnapshots and force; to cut hosts off, use disconnect");
    }
    volume.requireUnprotected("deleted");
    // The only session of an incomplete clone is that of its copy.
    boolean disconnect = exchange.flag("disconnect") || force || volume.isBeingCopied();
    deletionGuard.check(volume, disconnect, withSnapshots || keepSnapshots);
    boolean hasSnapshots =
        keepSnapshots && DeletionGuard.wouldBeMissed(lineageLookup.of(volume).snapshotsOf(volume));
    // Keeping the snapshots of a volume in the trash makes it count again.
    if (hasSnapshots && volume.isUnusable()) {
      quotas.within(
          exchange.caller(),
          name,
          volume.sizeBytes(),
          () -> {
            deletions.delete(volume, exchange.flag("now"), true, disconnect);
            return volume;
          });
    } else {
      deletions.delete(volume, exchange.flag("now"), hasSnapshots, disconnect);
    }
    exchange.changed(
        VolumeProperties.write(volume.spec()).retain("sizeBytes"),
        JsonNodeFactory.instance.objectNode());

    exchange.done();
  }

  /** A volume's view, once this server has taken up its last change. */
  public ObjectNode settledView(Volume volume) {
    served.awaitOnline(volume, SETTLE_LIMIT);
    return view(volume);
  }

  private ObjectNode view(Volume volume) {
    return view(
            volume,
            lineageLookup.of(volume),
            redundancies.survey(List.of(volume)),
            UsageQuery.total(usageQuery.of(volume.id()).values()))
        .setAll(more.of(List.of(volume)).apply(volume));
  }

  private ObjectNode view(
      Volume volume, NamedLineage family, RedundancyQuery.Survey survey, UsageQuery.Share total) {
    ServedVolumes.Served here = served.served(volume.id());
    ObjectNode view = Views.volume(volume, here, total);
    long most = family.lineage().points().isEmpty() ? volume.sizeBytes() : Long.MAX_VALUE;
    survey
        .of(volume)
        .ifPresent(
            redundancy ->
                view.put("online", here.online() && redundancy.isServed())
                    .put("dataBytes", Math.min(most, redundancy.dataBytes(total.allocatedBytes())))
                    .<ObjectNode>set("servers", Views.primaries(redundancy))
                    .set(
                        "redundancy",
                        Views.redundancy(redundancy, redundancies.advice(redundancy))));
    return Views.withFamily(view, volume, family);
  }

  private static Stream<String> fields(List<VolumeProperty> properties) {
    return properties.stream().map(VolumeProperty::field);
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
    try {
      return new VolumeName(text).requireUnreserved();
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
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
