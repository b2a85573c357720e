package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.RebuildMargin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Says when a partition is too large for its disk, what to do about it, and whether this server's
 * large partitions could be rebuilt elsewhere. Does no I/O.
 */
public final class LargePartitions {

  /** A partition of this share of a disk can't be rebuilt on any that is over 73 % full. */
  private static final int PARTS_OF_A_DISK = 6;

  /** A partition below this share of a disk fills almost any gap. */
  private static final int SMALL_PARTS_OF_A_DISK = 100;

  private LargePartitions() {}

  /** The size above which a partition is hard to place on disks of this size. */
  public static long maxBytes(long diskBytes) {
    return diskBytes / PARTS_OF_A_DISK;
  }

  /**
   * What to do about partitions that outgrow disks of this size.
   *
   * @param partitionBytes what one stores now, with snapshots and clones
   * @param hasClones whether the data may be those of any of several related volumes
   */
  public static String advice(
      LineageSpec volume, boolean hasClones, long partitionBytes, long diskBytes) {
    long storedBytes = partitionBytes * volume.partitions();
    int partitions =
        FixedProperties.partitionsFor(
            Math.max(volume.sizeBytes(), storedBytes), maxBytes(diskBytes) / 2);
    String advice =
        "A partition can't span disks, so a rebuild may find no place for it. Add larger disks";
    if (hasClones) {
      return advice
          + ". Its snapshots and linked clones share its partitions, so it also helps to delete some,"
          + " or to replace each large clone by an independent copy: first stop the clone's hosts,"
          + " since later writes aren't copied; run 'sandrift volume create NEW --from CLONE"
          + " --independent'; start the hosts on NEW; and delete the clone";
    }
    if (partitions > volume.partitions()) {
      advice +=
          (", or change to a copy with more partitions: first stop the volume's hosts, since later"
                  + " writes aren't copied; run 'sandrift volume create NEW --from %s --independent"
                  + " --partitions %d'; and start the hosts on NEW. Snapshots and access rules stay"
                  + " with the old volume. For a shorter stop, see \"More partitions\" in the manual's Limits")
              .formatted(volume.name(), partitions);
    }
    return storedBytes > volume.sizeBytes()
        ? advice + ". Its snapshots share its partitions, so it also helps to delete some"
        : advice;
  }

  /** See {@link RebuildMargin}. Takes a volume's partitions to be of one size. */
  static OptionalInt marginPercent(
      ServerId self, Disks disks, KnownLineages lineages, Map<ServerId, List<Fullness>> others) {
    long smallestDisk =
        others.values().stream()
            .flatMap(List::stream)
            .mapToLong(Fullness::capacityBytes)
            .min()
            .orElse(0);
    Map<VolumeId, Long> stored = new HashMap<>();
    for (Disk disk : disks.working()) {
      disk.store()
          .volumes()
          .forEach(id -> stored.merge(id, disk.store().allocatedBytes(id), Long::sum));
    }
    long maxSmall = smallestDisk / SMALL_PARTS_OF_A_DISK;
    List<RebuildMargin.Replica> large = new ArrayList<>();
    long smallBytes = 0;
    for (Map.Entry<VolumeId, Long> each : stored.entrySet()) {
      KnownLineage lineage = lineages.find(each.getKey()).orElse(null);
      if (lineage == null || !isRebuilt(lineage.spec(), others.size())) {
        continue;
      }
      long bytes = each.getValue();
      List<PartitionState> here = bytes <= maxSmall ? List.of() : entriesAt(self, lineage);
      if (here.isEmpty() || bytes / here.size() <= maxSmall) {
        smallBytes += bytes;
      } else {
        here.forEach(
            entry -> large.add(new RebuildMargin.Replica(bytes / here.size(), entry.replicas())));
      }
    }
    return new RebuildMargin(large, smallBytes, others).percent();
  }

  /** Not if the only copy is lost, or if every other server has one already. */
  private static boolean isRebuilt(LineageSpec volume, int otherServers) {
    return volume.replicas() > 1 && volume.replicas() <= otherServers && !volume.isInTrash();
  }

  private static List<PartitionState> entriesAt(ServerId server, KnownLineage lineage) {
    return lineage.map().unpack().entries().stream()
        .filter(entry -> entry.replicas().contains(server))
        .toList();
  }
}
