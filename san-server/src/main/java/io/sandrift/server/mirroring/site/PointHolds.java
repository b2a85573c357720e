package io.sandrift.server.mirroring.site;

import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.mirroring.MirrorRole;
import java.util.List;
import java.util.Optional;

/**
 * Reports a hold on each snapshot that a mirror's record names. The snapshot sweeper deletes the
 * others, so a mirror deletes a point by dropping it from its record. The record names a point
 * before its snapshots exist. A record that can't be read makes the deletion fail.
 */
public record PointHolds(MirrorRecords records) implements Holds.Holders {

  @Override
  public List<Hold> of(Volume volume, SnapshotPoint snapshot, boolean isFresh) {
    if (!snapshot.schedule().equals(Holds.MIRROR)) {
      return List.of();
    }
    return Names.mirrorOfPoint(snapshot.name())
        .flatMap(id -> isFresh ? records.read(id) : records.cached(id))
        .flatMap(
            mirror ->
                kind(mirror, volume, snapshot.name()).map(kind -> new Hold(kind, mirror.name())))
        .stream()
        .toList();
  }

  private static Optional<Hold.Kind> kind(Mirror mirror, Volume volume, String point) {
    MirroredVolume member =
        mirror.allVolumes().filter(its -> its.id().equals(volume.id())).findAny().orElse(null);
    if (member != null && member.lastPoint().equals(point)) {
      return Optional.of(Hold.Kind.MIRROR);
    }
    if (member != null && mirror.uses(point)) {
      return Optional.of(isOnlyBase(mirror, point) ? Hold.Kind.MIRROR_BASE : Hold.Kind.MIRROR);
    }
    // Also for a volume that has left the mirror since a promotion.
    return Optional.of(Hold.Kind.MIRROR_KEPT).filter(any -> mirror.keeps(point));
  }

  /** At the active site, a point that no standby is waiting for only saves time. */
  private static boolean isOnlyBase(Mirror mirror, String point) {
    MirrorReport peer = mirror.peer();
    return mirror.is(MirrorRole.ACTIVE)
        && mirror.point(point).isPresent()
        && (!point.equals(mirror.newestPointName())
            || peer == null
            || peer.newestPoint().equals(point));
  }
}
