package io.sandrift.volume.lineage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.RequestedCopies;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.LineageException.Reason;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The state transitions of a lineage (a volume with its snapshots and clones): taking, deleting and
 * publishing snapshots, cloning, and rolling back. Each method returns the changed lineage, or
 * throws {@link LineageException}.
 *
 * <p>A lineage is a tree of numbered branches (linear histories of a volume) and points
 * (snapshots). A deleted snapshot stays as a nameless point while a branch begins from it. A
 * snapshot passes through these states:
 *
 * <pre>
 *   begin ─▶ TAKING ─ finish ─▶ READY ─ delete ─▶ NAMELESS ─ no branch needs it ─▶ gone
 *              └─ abandon ─▶ gone
 * </pre>
 *
 * <p>A result may use the {@linkplain LineageLimits reserve}. The caller checks the limits for
 * users.
 *
 * <p>A number is never reused, since stores may still have layers of a point or a branch that is
 * gone.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
public final class LineageRules {

  private LineageRules() {}

  static void requireNoCut(Lineage lineage, Volume volume) {
    if (!lineage.beingTaken().isEmpty()) {
      throw new LineageException(
          Reason.BUSY,
          "a snapshot of volume '"
              + volume.name()
              + "', or of one that shares its data, is being taken; repeat in a moment");
    }
  }

  static Lineage begin(
      Lineage lineage, Volume volume, String name, Instant now, String schedule, long coordinator) {
    Branch branch = lineage.branchOf(volume.id()).orElseThrow(() -> noVolume(volume.name()));
    if (lineage.points().stream()
        .anyMatch(point -> point.volume().equals(volume.id()) && point.name().equals(name))) {
      throw new LineageException(
          Reason.EXISTS,
          describe(volume, name) + " exists already; choose another name, or delete it first");
    }
    long number = nextNumber(lineage, now);
    List<SnapshotPoint> points = new ArrayList<>(lineage.points());
    points.add(
        new SnapshotPoint(
            number,
            branch.number(),
            volume.id(),
            name,
            now,
            volume.sizeBytes(),
            SnapshotPoint.State.TAKING,
            false,
            schedule,
            coordinator));
    return LineageLimits.requireWithReserve(
        new Lineage(
            lineage.id(),
            lineage.version(),
            number,
            lineage.made() + 1,
            lineage.branches(),
            points),
        volume);
  }

  static Lineage finish(Lineage lineage, List<SnapshotPoint> cut) {
    requireStillThere(lineage, cut);
    return replace(lineage, cut::contains, point -> point.with(SnapshotPoint.State.READY, false));
  }

  static void requireStillThere(Lineage lineage, List<SnapshotPoint> cut) {
    if (cut.stream().anyMatch(point -> lineage.point(point.number()).isEmpty())) {
      throw new LineageException(
          Reason.BUSY,
          "the snapshot was abandoned: its volume was deleted, or this server was out of touch"
              + " with ZooKeeper for too long; repeat");
    }
  }

  /** Abandons the matching points, but only those that are still being taken. */
  static Lineage abandon(Lineage lineage, Predicate<SnapshotPoint> which) {
    return replace(
        lineage,
        which.and(point -> point.state() == SnapshotPoint.State.TAKING),
        SnapshotPoint::nameless);
  }

  static Lineage delete(Lineage lineage, Volume volume, String name) {
    SnapshotPoint snapshot = snapshot(lineage, volume, name);
    if (snapshot.isPublished()) {
      throw new LineageException(
          Reason.REFUSED,
          describe(volume, name) + " is published, and may be mounted; unpublish it first");
    }
    return replace(lineage, snapshot::equals, SnapshotPoint::nameless);
  }

  static Lineage publish(Lineage lineage, Volume volume, String name, boolean isPublished) {
    return replace(
        lineage,
        snapshot(lineage, volume, name)::equals,
        point -> point.with(SnapshotPoint.State.READY, isPublished));
  }

  static Lineage handToUser(Lineage lineage, Predicate<SnapshotPoint> which) {
    return replace(
        lineage,
        which.and(point -> point.state() == SnapshotPoint.State.READY),
        SnapshotPoint::ownedByUser);
  }

  static Lineage rollBack(Lineage lineage, Volume volume, String name, Instant now) {
    requireNoCut(lineage, volume);
    return branch(endBranches(lineage, Set.of(volume.id())), volume, name, volume.id(), now);
  }

  /**
   * Frees what only a deleted volume's last state needs. Every volume must have a branch, so it
   * gets an empty one from its snapshot of the least depth. At one of the lineage's limits, the old
   * branch stays.
   */
  static Lineage reducedToSnapshots(Lineage lineage, Volume volume, Instant now) {
    Map<Long, View> views = lineage.views();
    Optional<SnapshotPoint> base =
        lineage.snapshotsOf(volume.id()).stream()
            .min(
                Comparator.comparingInt(
                    point -> Objects.requireNonNull(views.get(point.number())).depth()));
    try {
      return base.map(
              point ->
                  branch(
                      endBranches(lineage, Set.of(volume.id())),
                      volume,
                      point.name(),
                      volume.id(),
                      now))
          .orElse(lineage);
    } catch (LineageException atLimit) {
      return lineage;
    }
  }

  /** Gives {@code owner} a new branch, from a snapshot of {@code parent}. */
  static Lineage branch(Lineage lineage, Volume parent, String name, VolumeId owner, Instant now) {
    SnapshotPoint origin = snapshot(lineage, parent, name);
    if (Objects.requireNonNull(lineage.views().get(origin.number())).depth() >= View.MAX_DEPTH) {
      throw LineageException.atLimit(
          describe(parent, name)
              + " rests on "
              + (View.MAX_DEPTH - 1)
              + " clones and rollbacks that snapshots or volumes still need, which is the limit;"
              + " delete older ones, or export it and import it as a new volume");
    }
    long number = nextNumber(lineage, now);
    List<Branch> branches = new ArrayList<>(lineage.branches());
    branches.add(new Branch(number, origin.number(), owner));
    return LineageLimits.requireWithReserve(
        pruned(
            new Lineage(
                lineage.id(),
                lineage.version(),
                number,
                lineage.made() + 1,
                branches,
                lineage.points())),
        parent);
  }

  /** A clone's properties: as requested, but with its parent's layout and replicas. */
  static VolumeSpec cloneSpec(VolumeSpec asked, Volume parent, SnapshotPoint origin) {
    long size = asked.live().sizeBytes();
    FixedProperties layout = parent.fixed();
    if (size < origin.sizeBytes() || size % layout.blockBytes() != 0) {
      throw new LineageException(
          Reason.REFUSED,
          "a clone of "
              + describe(parent, origin.name())
              + " can't have "
              + new ByteSize(size)
              + "; give it "
              + new ByteSize(origin.sizeBytes())
              + " or more, in blocks of "
              + layout.blockBytes()
              + " bytes");
    }
    return VolumeProperties.read(
        asked.name(),
        VolumeProperties.write(asked)
            .<ObjectNode>set(RequestedCopies.FIELD, parent.spec().requested().json())
            .setAll(VolumeProperties.write(parent.spec()).retain(VolumeProperties.OF_LINEAGE)));
  }

  /** Removes deleted volumes from the lineage, together with their snapshots. */
  static Lineage without(Lineage lineage, Set<VolumeId> deleted) {
    return replace(
        endBranches(lineage, deleted),
        point -> deleted.contains(point.volume()),
        SnapshotPoint::nameless);
  }

  static SnapshotPoint snapshot(Lineage lineage, Volume volume, String name) {
    return lineage
        .snapshot(volume.id(), name)
        .orElseThrow(
            () -> new LineageException(Reason.NOT_FOUND, "there is no " + describe(volume, name)));
  }

  static LineageException noVolume(VolumeName name) {
    return new LineageException(Reason.NOT_FOUND, "there is no volume '" + name + "'");
  }

  /**
   * Returns the next number, which is at least the current time in seconds. This avoids reusing a
   * number after ZooKeeper was restored from an older copy, while stores and backups have newer
   * numbers.
   */
  private static long nextNumber(Lineage lineage, Instant now) {
    return Math.max(lineage.number() + 1, now.getEpochSecond());
  }

  private static Lineage endBranches(Lineage lineage, Set<VolumeId> volumes) {
    List<Branch> branches = new ArrayList<>();
    for (Branch branch : lineage.branches()) {
      boolean ends = branch.volume() != null && volumes.contains(branch.volume());
      branches.add(ends ? new Branch(branch.number(), branch.origin(), null) : branch);
    }
    return with(lineage, branches, lineage.points());
  }

  private static Lineage replace(
      Lineage lineage, Predicate<SnapshotPoint> which, UnaryOperator<SnapshotPoint> change) {
    List<SnapshotPoint> points =
        lineage.points().stream()
            .map(point -> which.test(point) ? change.apply(point) : point)
            .toList();
    return pruned(with(lineage, lineage.branches(), points));
  }

  /** Keeps volumes and snapshots, and the branches and points that they depend on. */
  private static Lineage pruned(Lineage lineage) {
    Map<Long, Long> restsOn = new HashMap<>();
    Deque<Long> toVisit = new ArrayDeque<>();
    for (Branch branch : lineage.branches()) {
      restsOn.put(branch.number(), branch.origin());
      if (branch.volume() != null) {
        toVisit.add(branch.number());
      }
    }
    for (SnapshotPoint point : lineage.points()) {
      restsOn.put(point.number(), point.branch());
      if (point.state() != SnapshotPoint.State.NAMELESS) {
        toVisit.add(point.number());
      }
    }
    Set<Long> needed = new HashSet<>();
    while (!toVisit.isEmpty()) {
      Long number = toVisit.remove();
      Long beneath = restsOn.get(number);
      if (beneath == null) {
        throw new IllegalArgumentException("point or branch " + number + " is missing");
      }
      if (needed.add(number)) {
        toVisit.add(beneath);
      }
    }
    return with(
        lineage,
        lineage.branches().stream().filter(branch -> needed.contains(branch.number())).toList(),
        lineage.points().stream().filter(point -> needed.contains(point.number())).toList());
  }

  private static Lineage with(Lineage lineage, List<Branch> branches, List<SnapshotPoint> points) {
    return new Lineage(
        lineage.id(), lineage.version(), lineage.number(), lineage.made(), branches, points);
  }

  private static String describe(Volume volume, String name) {
    return "snapshot '" + volume.name() + ":" + name + "'";
  }
}
