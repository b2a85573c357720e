package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The volumes of a lineage share their partitions. So code that places, copies or moves partitions
 * sees a single stand-in volume for the lineage: the <em>carrier</em>.
 */
public final class Carriers {

  private static final Comparator<Volume> OLDEST_FIRST =
      Comparator.comparing(Volume::isClone)
          .thenComparing(Volume::created)
          .thenComparing(Volume::name);

  private Carriers() {}

  /**
   * Returns one carrier for each lineage, by name. A carrier has the lineage's id, and the largest
   * size, replicas and min-in-sync of its volumes. All other properties are those of the oldest
   * volume.
   */
  public static List<Volume> of(Collection<Volume> volumes) {
    return volumes.stream().collect(Collectors.groupingBy(Volume::lineage)).values().stream()
        .map(Carriers::carrier)
        .sorted(Comparator.comparing(Volume::name))
        .toList();
  }

  /** The volume of a lineage that gives the carrier its name. */
  public static Volume oldest(List<Volume> members) {
    return Collections.min(members, OLDEST_FIRST);
  }

  private static Volume carrier(List<Volume> members) {
    Volume oldest = oldest(members);
    LiveProperties live =
        members.stream().map(Volume::live).reduce(oldest.live(), Carriers::raised);
    return new Volume(
        oldest.lineage(),
        new VolumeSpec(oldest.name(), oldest.fixed(), live),
        oldest.created(),
        oldest.version());
  }

  private static LiveProperties raised(LiveProperties live, LiveProperties to) {
    return new LiveProperties(
        Math.max(live.sizeBytes(), to.sizeBytes()),
        live.multipath(),
        Math.max(live.replicas(), to.replicas()),
        Math.max(live.minInSync(), to.minInSync()));
  }
}
