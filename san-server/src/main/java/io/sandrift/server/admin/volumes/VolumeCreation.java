package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.volume.api.volumes.VolumeRequest;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.TransactionalCatalog;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.NewClone;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles an admin API request to create a volume, either empty or as a clone. Repeating the
 * request returns the existing volume. Blocks on ZooKeeper.
 */
public final class VolumeCreation {

  /** Enters clones into the catalog. */
  @FunctionalInterface
  public interface Cloning {
    /**
     * @param isIndependent whether the servers copy the data, so that it shares nothing
     */
    VolumeCatalog.Creation make(Source from, NewClone wanted, boolean isIndependent);
  }

  /**
   * What a clone is made from.
   *
   * @param snapshot null for the volume as it is now
   * @param acceptsLoss whether it may be damaged
   */
  public record Source(Volume volume, @Nullable SnapshotPoint snapshot, boolean acceptsLoss) {
    long sizeBytes() {
      return snapshot == null ? volume.sizeBytes() : snapshot.sizeBytes();
    }
  }

  private final TransactionalCatalog catalog;
  private final ReplicaAdmission admission;
  private final AccessLists access;
  private final LineageLookup lineageLookup;
  private final Cloning clones;
  private final Quotas quotas;
  private final Defaults defaults;

  /** What the settings give a new volume. */
  public record Defaults(DefaultCacheMode cacheMode, String locality, String compression) {}

  public VolumeCreation(
      TransactionalCatalog catalog,
      ReplicaAdmission admission,
      AccessLists access,
      LineageLookup lineageLookup,
      Cloning clones,
      Quotas quotas,
      Defaults defaults) {
    this.defaults = defaults;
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
  VolumeCatalog.Creation create(VolumeRequest body, Caller caller) {
    if (body.from() == null) {
      if (body.independent()) {
        throw new Problem(422, "only a clone can be independent; say of what with the field from");
      }
      return empty(body, caller);
    }
    Optional<Volume> found = catalog.find(VolumesResource.newName(body.name()));
    return found.isPresent() ? repeated(found.get(), body) : cloned(body, caller);
  }

  /**
   * @throws Problem 422
   */
  VolumeSpec admitDiskClass(VolumeSpec spec) {
    if (!spec.live().diskClass().equals(DiskClass.ANY)) {
      admission.requireDisksOf(spec.live().diskClass());
    }
    return spec;
  }

  private VolumeCatalog.Creation empty(VolumeRequest body, Caller caller) {
    VolumeSpec spec =
        spec(
            body,
            JsonNodeFactory.instance
                .objectNode()
                .put(CacheMode.FIELD, defaults.cacheMode().setting().word())
                .put("locality", defaults.locality())
                .put(CompressionMode.FIELD, defaults.compression())
                .put(
                    "partitions",
                    FixedProperties.partitionsFor(
                        body.properties().get(VolumeProperties.SIZE).asLong(),
                        FixedProperties.USUAL_PARTITION_BYTES)));
    Optional<Boolean> isOpen = Optional.ofNullable(body.open());
    VolumeCatalog.Creation creation =
        existing(spec)
            .orElseGet(
                () ->
                    enter(
                        caller,
                        spec,
                        isOpen,
                        list ->
                            catalog.create(
                                admission.admit(admitDiskClass(spec), body.spec()), list)));
    requireSame(spec.name(), VolumeProperties.difference(creation.volume().spec(), body.spec()));
    return creation;
  }

  private VolumeCatalog.Creation cloned(VolumeRequest body, Caller caller) {
    Source from = source(Objects.requireNonNull(body.from()), body.acceptLoss());
    VolumeSpec parent = from.volume().spec();
    VolumeSpec spec =
        spec(
            body,
            VolumeProperties.write(parent)
                .put("sizeBytes", from.sizeBytes())
                .put(
                    CacheMode.FIELD,
                    defaults.cacheMode().ofClone(CacheMode.of(parent.live())).word())
                .without(Labels.FIELD));
    boolean isIndependent = body.independent();
    if (isIndependent && !body.properties().has(VolumeProperties.PARTITIONS)) {
      spec = spec.withDefaultPartitionsAtLeast();
    }
    VolumeSpec admitted =
        isIndependent ? admitCopy(from, spec, body) : admitLinked(parent, spec, body);
    Optional<Boolean> isOpen = openness(from, body, caller);
    VolumeCatalog.Creation creation =
        enter(
            caller,
            admitted,
            isOpen,
            list ->
                clones.make(
                    from,
                    new NewClone(admitted, VolumeId.randomOfSecondKind(), list),
                    isIndependent));
    return creation.created() ? creation : repeated(creation.volume(), body);
  }

  private static VolumeSpec admitLinked(VolumeSpec parent, VolumeSpec spec, VolumeRequest body) {
    ObjectNode asked = body.spec();
    String foreign = difference(parent, asked.retain(VolumeProperties.OF_LINEAGE));
    if (!foreign.isEmpty()) {
      throw new Problem(
          422,
          "a clone is laid out and replicated as '%s' is, and %s; ask for the same, or make it --independent"
              .formatted(parent.name(), foreign));
    }
    return spec;
  }

  private VolumeSpec admitCopy(Source from, VolumeSpec spec, VolumeRequest body) {
    int blockBytes = from.volume().fixed().blockBytes();
    if (spec.live().sizeBytes() < from.sizeBytes() || spec.fixed().blockBytes() != blockBytes) {
      throw new Problem(
          422,
          "a clone of '%s' needs %s or more, in blocks of %d bytes"
              .formatted(from.volume().name(), new ByteSize(from.sizeBytes()), blockBytes));
    }
    return admission.admit(admitDiskClass(spec), body.spec());
  }

  private Source source(String from, boolean acceptsLoss) {
    if (!from.contains(":")) {
      return new Source(lineageLookup.volume(from).requireLive(), null, acceptsLoss);
    }
    Snapshot snapshot = lineageLookup.snapshot(from);
    return new Source(snapshot.volume(), snapshot.point(), acceptsLoss);
  }

  /** Accepts an existing volume if the same request made it, even if its origin is deleted now. */
  private VolumeCatalog.Creation repeated(Volume found, VolumeRequest body) {
    String from = Objects.requireNonNull(body.from());
    if (found.isClone() && body.independent()) {
      requireSame(found.name(), "it shares its origin's data");
    }
    requireSame(
        found.name(),
        isMadeFrom(found, from)
            ? difference(found.spec(), body.spec())
            : "it is no clone of " + from);
    return new VolumeCatalog.Creation(found, false);
  }

  /**
   * A clone must be no way around its parent's access list. It doesn't inherit that list either:
   * the parent's hosts would find a second disk with the same file system's ids.
   *
   * @return empty to leave it to the setting, as for any new volume
   */
  private Optional<Boolean> openness(Source from, VolumeRequest body, Caller caller) {
    boolean isOpen = Boolean.TRUE.equals(body.open());
    boolean isGuarded = access.of(from.volume().id()).isGuarded();
    if (isOpen && isGuarded && !caller.role().covers(Role.ADMIN)) {
      throw new Problem(
          403,
          "volume '%s' isn't open to everybody, so only an admin may open a clone of it; leave out --open"
              .formatted(from.volume().name()));
    }
    return isGuarded || body.open() != null ? Optional.of(isOpen) : Optional.empty();
  }

  /** A clone has data from its first moment on, so its access list is made with it. */
  private VolumeCatalog.Creation enter(
      Caller caller,
      VolumeSpec spec,
      Optional<Boolean> isOpen,
      Function<CompanionZnodes, VolumeCatalog.Creation> making) {
    return quotas.within(
        caller,
        spec.name(),
        spec.live().sizeBytes(),
        () ->
            isOpen.isEmpty()
                ? making.apply(CompanionZnodes.NONE)
                : access.createWithList(isOpen.get(), making));
  }

  private boolean isMadeFrom(Volume volume, String from) {
    Optional<Snapshot> snapshot =
        from.contains(":") ? lineageLookup.findSnapshot(from) : Optional.empty();
    if (snapshot.isEmpty() || !volume.isClone()) {
      return Views.origin(volume).equals(from) || volume.status().origin().equals(from);
    }
    // The name may have gone to another snapshot since.
    return snapshot.get().volume().lineage().equals(volume.lineage())
        && lineageLookup
            .of(volume)
            .originOf(volume)
            .map(SnapshotPoint::number)
            .equals(Optional.of(snapshot.get().point().number()));
  }

  private Optional<VolumeCatalog.Creation> existing(VolumeSpec spec) {
    return catalog.find(spec.name()).map(found -> new VolumeCatalog.Creation(found, false));
  }

  /** Compares a volume with a request that may omit fields, such as the size. */
  private static String difference(VolumeSpec is, ObjectNode asked) {
    return Problem.checked(
        422, () -> VolumeProperties.difference(is, VolumeProperties.write(is).setAll(asked)));
  }

  private static void requireSame(VolumeName name, String difference) {
    if (!difference.isEmpty()) {
      throw new Problem(
          409,
          "volume-differs",
          "volume '"
              + name
              + "' exists already and differs from what was asked for: "
              + difference
              + "; choose another name, or delete it first");
    }
  }

  private static VolumeSpec spec(VolumeRequest body, ObjectNode unlessSaid) {
    return Problem.checked(
        422,
        () ->
            VolumeProperties.read(
                VolumesResource.newName(body.name()), unlessSaid.setAll(body.spec())));
  }
}
