package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.Optional;
import java.util.function.Supplier;

/** Makes the volume that a request asks for: an empty one, or a clone. Blocks on ZooKeeper. */
public final class VolumeCreation {

  /** Enters clones into the catalog. */
  @FunctionalInterface
  public interface Clones {
    VolumeCatalog.Creation make(SnapshotName from, VolumeSpec spec, VolumeId id);
  }

  private final VolumeCatalog catalog;
  private final ReplicaAdmission admission;
  private final VolumeAccess access;
  private final LineageLookup lineageLookup;
  private final Clones clones;
  private final Quotas quotas;

  VolumeCreation(
      VolumeCatalog catalog,
      ReplicaAdmission admission,
      VolumeAccess access,
      LineageLookup lineageLookup,
      Clones clones,
      Quotas quotas) {
    this.quotas = quotas;
    this.catalog = catalog;
    this.admission = admission;
    this.access = access;
    this.lineageLookup = lineageLookup;
    this.clones = clones;
  }

  /**
   * Creates the volume, or finds an existing one that matches the request.
   *
   * @throws Problem 403, 404, 409 or 422
   */
  VolumeCatalog.Creation create(RequestBody body, Caller caller) {
    return body.has("from") ? cloned(body, caller) : empty(body, caller);
  }

  private VolumeCatalog.Creation empty(RequestBody body, Caller caller) {
    VolumeSpec spec = spec(body, JsonNodeFactory.instance.objectNode());
    boolean isOpen = body.bool("open", false);
    VolumeCatalog.Creation creation =
        existing(spec)
            .orElseGet(
                () ->
                    withinQuota(
                        caller,
                        spec,
                        () -> catalog.create(admission.admit(spec, body.has("replicas")))));
    requireSame(spec, VolumeProperties.difference(creation.volume().spec(), body.object()));
    if (creation.created() && body.has("open")) {
      access.open(creation.volume().id(), isOpen);
    }
    return creation;
  }

  private VolumeCatalog.Creation cloned(RequestBody body, Caller caller) {
    Snapshot from = lineageLookup.snapshot(body.text("from"));
    VolumeSpec parent = from.volume().spec();
    VolumeSpec spec =
        spec(
            body,
            VolumeProperties.write(parent)
                .put("sizeBytes", from.point().sizeBytes())
                .without(Labels.FIELD));
    ObjectNode asked = body.object().deepCopy();
    String foreign = difference(parent, asked.deepCopy().retain(VolumeProperties.OF_LINEAGE));
    if (!foreign.isEmpty()) {
      throw new Problem(
          422,
          "a clone is laid out and replicated as '%s' is, and %s; leave that out"
              .formatted(parent.name(), foreign));
    }
    Optional<Boolean> isOpen = openness(from, body, caller);
    VolumeCatalog.Creation creation =
        existing(spec).orElseGet(() -> withinQuota(caller, spec, () -> enter(from, spec, isOpen)));
    Volume clone = creation.volume();
    if (!creation.created()) {
      requireSame(
          spec,
          isCloneOf(clone, from)
              ? difference(clone.spec(), asked)
              : "it is no clone of " + from.name());
    }
    return creation;
  }

  /**
   * A clone must be no way around its parent's access list. It doesn't inherit that list either:
   * the parent's hosts would find a second disk with the same file system's ids.
   *
   * @return empty to leave it to the setting, as for any new volume
   */
  private Optional<Boolean> openness(Snapshot from, RequestBody body, Caller caller) {
    boolean isOpen = body.bool("open", false);
    boolean isGuarded = access.isGuarded(from.volume().id());
    if (isOpen && isGuarded && !caller.role().covers(Role.ADMIN)) {
      throw new Problem(
          403,
          "volume '%s' isn't open to everybody, so only an admin may open a clone of it; leave out --open"
              .formatted(from.volume().name()));
    }
    return isGuarded || body.has("open") ? Optional.of(isOpen) : Optional.empty();
  }

  /** The access list comes first, since a clone has data from its first moment on. */
  private VolumeCatalog.Creation enter(Snapshot from, VolumeSpec spec, Optional<Boolean> isOpen) {
    VolumeId id = VolumeId.randomOfSecondKind();
    isOpen.ifPresent(open -> access.open(id, open));
    try {
      VolumeCatalog.Creation creation = clones.make(from.name(), spec, id);
      if (!creation.created()) {
        access.forget(id);
      }
      return creation;
    } catch (LineageException refused) {
      access.forget(id);
      throw refused;
    }
  }

  private <T> T withinQuota(Caller caller, VolumeSpec spec, Supplier<T> creation) {
    return quotas.within(caller, spec.name(), spec.live().sizeBytes(), creation);
  }

  private boolean isCloneOf(Volume volume, Snapshot from) {
    NamedLineage family = lineageLookup.of(volume);
    return family.originOf(volume).flatMap(family::nameOf).equals(Optional.of(from.name()));
  }

  private Optional<VolumeCatalog.Creation> existing(VolumeSpec spec) {
    return catalog.find(spec.name()).map(found -> new VolumeCatalog.Creation(found, false));
  }

  /** For what may name no size. */
  private static String difference(VolumeSpec is, ObjectNode asked) {
    try {
      return VolumeProperties.difference(is, VolumeProperties.write(is).setAll(asked));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
  }

  private static void requireSame(VolumeSpec spec, String difference) {
    if (!difference.isEmpty()) {
      throw new Problem(
          409,
          "volume-differs",
          "volume '"
              + spec.name()
              + "' exists already and differs from what was asked for: "
              + difference
              + "; choose another name, or delete it first");
    }
  }

  private static VolumeSpec spec(RequestBody body, ObjectNode unlessSaid) {
    try {
      return VolumeProperties.read(
          new VolumeName(body.text("name")), unlessSaid.setAll((ObjectNode) body.object()));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
  }
}
