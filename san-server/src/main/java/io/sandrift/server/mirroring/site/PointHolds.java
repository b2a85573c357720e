package io.sandrift.server.mirroring.site;

import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.mirroring.MirrorRole;
import java.util.List;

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
        .filter(mirror -> mirror.holds(snapshot.name()))
        .filter(mirror -> mirror.allVolumes().anyMatch(its -> its.id().equals(volume.id())))
        .map(mirror -> new Hold(kind(mirror, snapshot.name()), mirror.name()))
        .stream()
        .toList();
  }

  /** At the active site, a point that the standby has already only saves time. */
  private static Hold.Kind kind(Mirror mirror, String point) {
    MirrorReport peer = mirror.peer();
    boolean isBase =
        mirror.point(point).isPresent()
            && (!point.equals(mirror.newestPointName())
                || (peer != null && peer.newestPoint().equals(point)));
    return mirror.is(MirrorRole.ACTIVE) && isBase ? Hold.Kind.MIRROR_BASE : Hold.Kind.MIRROR;
  }
}
