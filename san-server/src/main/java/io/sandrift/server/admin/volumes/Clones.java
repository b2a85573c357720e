package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.hosting.CloneCopier;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.NewClone;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates clones for the admin API: linked ones, which share their origin's data, and independent
 * ones, which copy it. The copying is presented in {@code /v1/operations}. Calls block.
 */
public final class Clones implements VolumeCreation.Cloning, OperationSource {
  private static final String KIND = "clone";

  /** How long a completed copy stays among the operations, counted from its start. */
  private static final Duration LISTED = Duration.ofDays(7);

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

  private final Snapshots snapshots;
  private final CatalogCache catalogCache;
  private final ImportMarks imports;
  private final Consumer<Volume> spaceCheck;
  private final InstantSource clock;

  /**
   * @param spaceCheck throws if the volume's servers lack the free space for a snapshot
   */
  public Clones(
      Snapshots snapshots,
      CatalogCache catalogCache,
      ImportMarks imports,
      Consumer<Volume> spaceCheck,
      InstantSource clock) {
    this.snapshots = snapshots;
    this.catalogCache = catalogCache;
    this.imports = imports;
    this.spaceCheck = spaceCheck;
    this.clock = clock;
  }

  @Override
  public VolumeCatalog.Creation make(
      VolumeCreation.Source from, NewClone wanted, boolean isIndependent) {
    SnapshotPoint snapshot = from.snapshot();
    VolumeName parent = from.volume().name();
    Consumer<Volume> guard =
        volume ->
            MarkRules.require(volume.name(), imports.read(volume.id()), MarkRules.Action.COPY);
    if (snapshot == null) {
      guard.accept(from.volume());
    }
    Lineages lineages = snapshots.lineages();
    if (!from.acceptsLoss()
        && (snapshot == null
            ? lineages.isDamaged(from.volume())
            : lineages.isDamaged(from.volume().lineage(), snapshot))) {
      throw DamageMarks.refusal(
          snapshot == null ? parent : new SnapshotName(parent, snapshot.name()));
    }

    if (!isIndependent) {
      return snapshots.clone(parent, snapshot == null ? null : snapshot.name(), wanted, guard);
    }
    if (snapshot == null) {
      spaceCheck.accept(from.volume());
    }
    return snapshots.copy(from.volume(), snapshot == null ? null : snapshot.name(), wanted, guard);
  }

  static String operationOf(Volume clone) {
    return KIND + "-" + clone.id();
  }

  /** The operation that fills a volume, while it is being copied. */
  public Optional<OperationView> copyOf(Volume volume) {
    return volume.isBeingCopied() ? Optional.of(operation(volume).view()) : Optional.empty();
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Listing list() {
    catalogCache.catchUp();
    Instant since = clock.instant().minus(LISTED);
    return Listing.all(
        catalogCache.volumes().stream()
            .filter(
                volume ->
                    !volume.isClone() && !volume.isDeleted() && !volume.status().origin().isEmpty())
            .filter(volume -> volume.isBeingCopied() || volume.created().isAfter(since))
            .map(this::operation)
            .toList());
  }

  private boolean lacksSource(Volume clone) {
    PendingCopy copy = clone.status().copy();
    return copy != null
        && !copy.hasCopiedAll()
        && CloneCopier.sourceOf(copy, catalogCache).isEmpty();
  }

  /**
   * A copy that ends deletes its helper snapshot. So a missing source means failure only if the
   * clone's record is read after that.
   */
  private Operation operation(Volume clone) {
    if (!lacksSource(clone)) {
      return operation(clone, false);
    }
    try {
      catalogCache.catchUp(CATCH_UP_TIMEOUT);
    } catch (CatalogException unknown) {
      return operation(clone, false);
    }
    Volume now = catalogCache.volume(clone.id()).orElse(clone);
    return operation(now, lacksSource(now));
  }

  private static Operation operation(Volume clone, boolean hasFailed) {
    PendingCopy copy = clone.status().copy();
    String from = Views.origin(clone);
    if (copy == null) {
      return operation(clone, OperationState.DONE, 1, "copied from " + from);
    }
    double progress = (double) copy.copiedBytes() / copy.sizeBytes();
    if (hasFailed) {
      return operation(
          clone,
          OperationState.FAILED,
          progress,
          "%s was deleted before it was copied; delete volume '%s'".formatted(from, clone.name()));
    }
    String words = "%.0f %% of %s copied".formatted(Math.floor(100 * progress), from);
    return copy.trouble().isEmpty()
        ? operation(clone, OperationState.RUNNING, progress, words)
        : operation(
            clone,
            OperationState.PAUSED,
            progress,
            words + "; it will be tried again: " + copy.trouble());
  }

  private static Operation operation(
      Volume clone, OperationState state, double progress, String detail) {
    return new Operation(
        operationOf(clone),
        clone.name().value(),
        state,
        progress,
        detail,
        "",
        clone.created(),
        null,
        Map.of("volume", "/v1/volumes/" + clone.name()));
  }
}
