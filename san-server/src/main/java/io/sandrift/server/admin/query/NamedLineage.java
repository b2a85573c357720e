package io.sandrift.server.admin.query;

import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A lineage (a volume with its snapshots and clones) together with the catalog records of its
 * volumes. The admin API uses it to show the lineage's snapshots and clones by the names of their
 * volumes.
 *
 * @param volumes at least one, by name
 */
public record NamedLineage(Lineage lineage, List<Volume> volumes) {

  /** The oldest first. */
  public List<Snapshot> snapshotsOf(Volume volume) {
    return lineage.snapshotsOf(volume.id()).stream()
        .map(point -> new Snapshot(this, volume, point))
        .toList();
  }

  public List<VolumeName> relativesOf(Volume volume) {
    return volumes.stream()
        .filter(other -> !other.isUnusable())
        .map(Volume::name)
        .filter(name -> !name.equals(volume.name()))
        .toList();
  }

  /** The volume to which the whole lineage's space is charged, so that sums count it once. */
  public VolumeName countedAt() {
    return oldest();
  }

  public VolumeName oldest() {
    return LineageSpec.oldest(volumes).name();
  }

  /** The point that a volume was cloned from, however often it was rolled back since. */
  public Optional<SnapshotPoint> originOf(Volume volume) {
    Optional<SnapshotPoint> origin = lineage.branchOf(volume.id()).flatMap(this::beginning);
    while (origin.isPresent() && origin.get().volume().equals(volume.id())) {
      long number = origin.get().branch();
      origin =
          lineage.branches().stream()
              .filter(branch -> branch.number() == number)
              .findAny()
              .flatMap(this::beginning);
    }
    return origin;
  }

  /**
   * The names of the clones, keyed by the number of the snapshot point that each was cloned from.
   */
  public Map<Long, List<VolumeName>> clones() {
    Map<Long, List<VolumeName>> clones = new HashMap<>();
    for (Volume volume : volumes) {
      originOf(volume)
          .filter(point -> !volume.isDeleted())
          .ifPresent(
              point ->
                  clones
                      .computeIfAbsent(point.number(), first -> new ArrayList<>())
                      .add(volume.name()));
    }
    return clones;
  }

  /** Empty if the point is no snapshot any more. */
  public Optional<SnapshotName> nameOf(SnapshotPoint point) {
    return volumes.stream()
        .filter(volume -> !volume.isUnusable())
        .filter(
            volume ->
                point.state() == SnapshotPoint.State.READY && volume.id().equals(point.volume()))
        .map(volume -> new SnapshotName(volume.name(), point.name()))
        .findAny();
  }

  private Optional<SnapshotPoint> beginning(Branch branch) {
    return lineage.point(branch.origin());
  }
}
