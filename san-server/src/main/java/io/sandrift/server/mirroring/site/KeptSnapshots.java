package io.sandrift.server.mirroring.site;

import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.PointContents;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the snapshots of a mirror's recovery points, and turns them into ordinary ones. */
public record KeptSnapshots(Site site) {

  /** Doesn't block. */
  public PointContents contents(Mirror mirror) {
    Map<String, Set<VolumeId>> keys = new HashMap<>();
    mirror
        .allVolumes()
        .forEach(
            member ->
                site.find(member.id()).stream()
                    .flatMap(this::of)
                    .forEach(
                        snapshot ->
                            keys.computeIfAbsent(snapshot.name(), name -> new HashSet<>())
                                .add(member.key())));
    return new PointContents(keys);
  }

  /**
   * Makes the volumes' snapshots in some points ordinary ones, which the sweeper leaves alone. The
   * record must still hold those points.
   */
  public void handToUser(List<Volume> volumes, Predicate<String> points) {
    Predicate<SnapshotPoint> which =
        snapshot -> snapshot.schedule().equals(Holds.MIRROR) && points.test(snapshot.name());
    site.catchUp();
    for (Volume volume : volumes) {
      if (of(volume).anyMatch(which)) {
        site.snapshots().lineages().handToUser(volume, which);
      }
    }
    site.catchUp();
  }

  private Stream<SnapshotPoint> of(Volume volume) {
    return site.cache().lineage(volume.lineage()).snapshotsOf(volume.id()).stream()
        .filter(snapshot -> snapshot.schedule().equals(Holds.MIRROR));
  }
}
