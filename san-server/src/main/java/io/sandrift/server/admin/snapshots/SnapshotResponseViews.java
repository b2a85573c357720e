package io.sandrift.server.admin.snapshots;

import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the views of the snapshots in one admin API response. Used by one thread. */
final class SnapshotResponseViews {

  private final ServedVolumes served;
  private final Holds.Holders holders;
  private final DamageMarks damage;
  private final @Nullable Function<Volume, SnapshotSizes.Counted> sizes;
  private final Map<VolumeId, Map<Long, List<VolumeName>>> clones = new HashMap<>();

  /**
   * @param sizes null to leave them out
   */
  SnapshotResponseViews(
      ServedVolumes served,
      Snapshots snapshots,
      @Nullable Function<Volume, SnapshotSizes.Counted> sizes) {
    this.served = served;
    this.holders = snapshots.holds().holders();
    this.damage = snapshots.lineages().damage();
    this.sizes = sizes;
  }

  /**
   * @param sessions null to leave the count out
   */
  SnapshotView of(
      Snapshot snapshot, SnapshotName shown, Labels labels, @Nullable Integer sessions) {
    Volume volume = snapshot.volume();
    SnapshotPoint point = snapshot.point();
    SnapshotView.DeletedVolume deleted =
        volume.isDeleted()
            ? new SnapshotView.DeletedVolume(volume.deletion().at(), snapshot.name().toString())
            : null;
    SnapshotSizes.Counted counted = sizes == null ? null : sizes.apply(volume);
    ViewUsage usage = counted == null ? null : counted.byNumber().get(point.number());
    return new SnapshotView(
        shown.toString(),
        shown.volume().value(),
        volume.lineage().toString(),
        point.number(),
        point.taken(),
        point.sizeBytes(),
        volume.fixed().blockBytes(),
        labels.values(),
        damage.cached(volume.lineage()).affects(snapshot.family().lineage(), point),
        deleted,
        usage == null ? null : space(usage),
        counted != null && usage == null ? counted.missing() : null,
        point.schedule().isEmpty() ? null : point.schedule(),
        clonesOf(snapshot),
        holders.of(volume, point, false).stream().map(SnapshotResponseViews::hold).toList(),
        publication(snapshot, sessions));
  }

  private static SnapshotView.Space space(ViewUsage usage) {
    return new SnapshotView.Space(
        usage.readBytes(), usage.ownBytes(), Math.max(0, usage.readBytes() - usage.ownBytes()));
  }

  private List<String> clonesOf(Snapshot snapshot) {
    return clones
        .computeIfAbsent(snapshot.volume().lineage(), id -> snapshot.family().clones())
        .getOrDefault(snapshot.point().number(), List.of())
        .stream()
        .map(VolumeName::toString)
        .toList();
  }

  private static SnapshotView.Hold hold(Hold hold) {
    return new SnapshotView.Hold(
        hold.kind().name().toLowerCase(Locale.ROOT),
        hold.holder(),
        hold.description(),
        hold.refusesDeletion());
  }

  private SnapshotView.Publication publication(Snapshot snapshot, @Nullable Integer sessions) {
    if (!snapshot.point().isPublished()) {
      return new SnapshotView.Publication(false, List.of(), null, null);
    }
    return new SnapshotView.Publication(
        true,
        served.served(snapshot.name()).urls(),
        snapshot.volume().targetName(snapshot.point().name()),
        sessions);
  }
}
