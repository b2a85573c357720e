package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The snapshot tree of a volume: the volume, its snapshots and their linked clones. All of them
 * share one partition map, and their data are kept together in each store. Immutable.
 *
 * @param id the id of its first volume, which may have been deleted
 * @param version of its znode; -1 while it has none
 * @param number the last number given out; no two branches or points have the same number
 * @param made how many branches and points it has had so far; numbers have gaps
 * @param branches by number
 * @param points by number
 */
public record Lineage(
    VolumeId id,
    int version,
    long number,
    long made,
    List<Branch> branches,
    List<SnapshotPoint> points) {

  public Lineage {
    branches = List.copyOf(branches);
    points = List.copyOf(points);
  }

  /** Creates a lineage whose numbers have no gaps. */
  public Lineage(
      VolumeId id, int version, long number, List<Branch> branches, List<SnapshotPoint> points) {
    this(id, version, number, number + 1, branches, points);
  }

  /** Returns the lineage of a volume that never had a snapshot. */
  public static Lineage plain(VolumeId id) {
    return new Lineage(id, -1, 0, List.of(new Branch(0, 0, id)), List.of());
  }

  /** The branch that holds a volume's current state. */
  public Optional<Branch> branchOf(VolumeId volume) {
    return branches.stream().filter(branch -> volume.equals(branch.volume())).findAny();
  }

  public Optional<SnapshotPoint> point(long pointNumber) {
    return points.stream().filter(point -> point.number() == pointNumber).findAny();
  }

  /** A volume's snapshots that are ready, the oldest first. */
  public List<SnapshotPoint> snapshotsOf(VolumeId volume) {
    return points.stream()
        .filter(
            point -> point.state() == SnapshotPoint.State.READY && point.volume().equals(volume))
        .toList();
  }

  /** A volume's snapshot of that name, if it is ready. */
  public Optional<SnapshotPoint> snapshot(VolumeId volume, String name) {
    return snapshotsOf(volume).stream().filter(point -> point.name().equals(name)).findAny();
  }

  /** The points of the snapshots that are being taken now, if any. */
  public List<SnapshotPoint> beingTaken() {
    return points.stream().filter(point -> point.state() == SnapshotPoint.State.TAKING).toList();
  }

  /**
   * Returns all readable views, by the number of the volume's branch or of the snapshot's point.
   */
  public Map<Long, View> views() {
    return views(number);
  }

  /**
   * @param cutUpTo points with higher numbers that are still being taken don't affect writes yet
   */
  public Map<Long, View> views(long cutUpTo) {
    Map<Long, List<SnapshotPoint>> byBranch =
        points.stream().collect(Collectors.groupingBy(SnapshotPoint::branch));
    Map<Long, View> origins = new HashMap<>();
    Map<Long, View> views = new HashMap<>();
    for (Branch branch : branches) {
      View parent = origins.get(branch.origin());
      long frozen = branch.number();
      for (SnapshotPoint point : byBranch.getOrDefault(branch.number(), List.of())) {
        View view = new View(branch.number(), point.number(), point.number(), parent);
        origins.put(point.number(), view);
        if (point.state() != SnapshotPoint.State.NAMELESS) {
          views.put(point.number(), view);
        }
        if (point.state() != SnapshotPoint.State.TAKING || point.number() <= cutUpTo) {
          frozen = point.number();
        }
      }
      if (branch.volume() != null) {
        views.put(branch.number(), new View(branch.number(), frozen, View.NOW, parent));
      }
    }
    return views;
  }
}
