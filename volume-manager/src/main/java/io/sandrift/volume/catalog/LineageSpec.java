package io.sandrift.volume.catalog;

import io.sandrift.volume.space.CopySize;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The combined placement requirements of a lineage (a volume with its snapshots and clones), whose
 * volumes share one set of partitions. Code that places, copies or moves partitions works with this
 * record, not with the individual volumes.
 *
 * @param name the oldest volume's name, for messages
 * @param key the oldest volume's key; a new partition map is stored beneath that volume's znode
 * @param isInTrash whether all volumes are in the trash, and none of their snapshots is usable
 * @param sizeBytes the maximum over the volumes, as are {@code replicas} and {@code minInSync}
 * @param diskClass the class of disk that its replicas must be on; empty for any
 */
public record LineageSpec(
    VolumeId id,
    VolumeName name,
    VolumeName key,
    boolean isInTrash,
    long sizeBytes,
    int stripeUnitBytes,
    int partitions,
    int replicas,
    int minInSync,
    String diskClass,
    Locality locality) {

  private static final Comparator<Volume> OLDEST_FIRST =
      Comparator.comparing(Volume::isDeleted)
          .thenComparing(Volume::isClone)
          .thenComparing(Volume::created)
          .thenComparing(Volume::name);

  /** Returns the spec of a lineage that has only this volume. */
  public static LineageSpec of(Volume only) {
    return of(List.of(only));
  }

  /**
   * @param members the volumes of one lineage; at least one
   */
  public static LineageSpec of(List<Volume> members) {
    Volume oldest = oldest(members);
    long sizeBytes = 0;
    int replicas = 0;
    int minInSync = 0;
    for (Volume member : members) {
      sizeBytes = Math.max(sizeBytes, member.sizeBytes());
      replicas = Math.max(replicas, member.live().replicas());
      minInSync = Math.max(minInSync, member.live().minInSync());
    }
    return new LineageSpec(
        oldest.lineage(),
        oldest.name(),
        oldest.key(),
        members.stream().allMatch(Volume::isUnusable),
        sizeBytes,
        oldest.fixed().stripeUnitBytes(),
        oldest.fixed().partitions(),
        replicas,
        minInSync,
        oldest.live().diskClass().equals(DiskClass.ANY) ? "" : oldest.live().diskClass(),
        Locality.of(members));
  }

  /** Returns one spec for each lineage among the volumes, by name. */
  public static List<LineageSpec> allOf(Collection<Volume> volumes) {
    return volumes.stream().collect(Collectors.groupingBy(Volume::lineage)).values().stream()
        .map(LineageSpec::of)
        .sorted(Comparator.comparing(LineageSpec::name))
        .toList();
  }

  /** Returns the used and the provisioned size of a replica that now holds this many bytes. */
  public CopySize copyOf(long bytes) {
    return new CopySize(bytes, sizeBytes / partitions);
  }

  /** Returns the volume that gives a lineage its name. Deleted volumes come last. */
  public static Volume oldest(List<Volume> members) {
    return Collections.min(members, OLDEST_FIRST);
  }
}
