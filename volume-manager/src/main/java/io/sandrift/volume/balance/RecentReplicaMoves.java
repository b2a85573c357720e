package io.sandrift.volume.balance;

import io.sandrift.volume.catalog.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the data planner's recent replica moves, so that a move for one goal, such as spreading
 * load, doesn't undo a move for another, such as evening out space. Only a disk that is slow or
 * full may give replicas away regardless. Times are in seconds. Used by one thread.
 */
final class RecentReplicaMoves {

  /**
   * A moved copy stays this long. A disk that gave it for space gets none of its lineage back for
   * as long.
   */
  private static final double HOUR = 3600;

  /**
   * A moved copy stays this long if hosts gained nothing. A disk that gave it for another goal than
   * space gets none of its lineage back for as long.
   */
  private static final double DAY = 24 * HOUR;

  /** A disk that has given copies of a volume away. */
  private record SourceDisk(DiskOrServer disk, VolumeId lineage) {}

  private final Map<PlannedLayout.Place, Double> staysUntil = new HashMap<>();
  private final Map<SourceDisk, Double> takesNoneUntil = new HashMap<>();

  void note(ReplicaMove move, double now) {
    staysUntil.put(PlannedLayout.Place.after(move), now + HOUR);
    takesNoneUntil.merge(
        new SourceDisk(move.from(), move.copy().lineage()),
        now + (move.goal() == ReplicaMove.Goal.SPACE ? HOUR : DAY),
        Math::max);
  }

  void noteUseless(List<ReplicaMove> shifts, double now) {
    shifts.forEach(move -> staysUntil.put(PlannedLayout.Place.after(move), now + DAY));
  }

  void forgetUntil(double now) {
    staysUntil.values().removeIf(until -> until <= now);
    takesNoneUntil.values().removeIf(until -> until <= now);
  }

  boolean allows(PlannedLayout.Copy copy, PlannedLayout.Disk from, PlannedLayout.Disk to) {
    return !staysUntil.containsKey(
            new PlannedLayout.Place(PlannedLayout.Partition.of(copy.load()), from.server()))
        && !takesNoneUntil.containsKey(new SourceDisk(to.report.part(), copy.load().lineage()));
  }
}
