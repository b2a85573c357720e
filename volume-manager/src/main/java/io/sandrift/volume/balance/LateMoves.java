package io.sandrift.volume.balance;

import io.sandrift.volume.catalog.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Remembers the planner's recent replica moves, so that no goal undoes what another has done. Only a disk that is slow or full may give replicas away regardless. Times are in seconds. Used by one thread. */
final class LateMoves {

  private static final double HOUR = 3600;
  private static final double DAY = 24 * HOUR;

  /** A disk that has given copies of a volume away. */
  private record Giver(Part disk, VolumeId lineage) {}

  private final Map<Layout.Place, Double> staysUntil = new HashMap<>();
  private final Map<Giver, Double> takesNoneUntil = new HashMap<>();

  void note(Shift shift, double now) {
    staysUntil.put(Layout.Place.after(shift), now + HOUR);
    takesNoneUntil.merge(
        new Giver(shift.from(), shift.copy().lineage()),
        now + (shift.goal() == Shift.Goal.SPACE ? HOUR : DAY),
        Math::max);
  }

  void noteUseless(List<Shift> shifts, double now) {
    shifts.forEach(shift -> staysUntil.put(Layout.Place.after(shift), now + DAY));
  }

  void forgetUntil(double now) {
    staysUntil.values().removeIf(until -> until <= now);
    takesNoneUntil.values().removeIf(until -> until <= now);
  }

  boolean allows(Layout.Copy copy, Layout.Disk from, Layout.Disk to) {
    return !staysUntil.containsKey(
            new Layout.Place(Layout.Partition.of(copy.load()), from.server()))
        && !takesNoneUntil.containsKey(new Giver(to.report.part(), copy.load().lineage()));
  }
}
