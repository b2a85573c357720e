package io.sandrift.server.hosting.idle;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Checks this server's replicas of a closed volume against the volume's partition map, to find out
 * whether they are usable and whether the volume must be opened for repair or cleanup. Never waits
 * for the disk.
 */
final class LocalReplicaCheck {

  /**
   * @param isUsable false if the map relies on a replica that is empty, or can't become primary
   * @param needsWork whether opening the volume would repair or clean up something
   * @param mustLeaveASet whether opening it would remove a replica on a lost disk from its in-sync
   *     set
   */
  record Finding(boolean isUsable, boolean needsWork, boolean mustLeaveASet) {}

  private final ServerId self;
  private final Disks disks;

  LocalReplicaCheck(ServerId self, Disks disks) {
    this.self = self;
    this.disks = disks;
  }

  /**
   * @param isOpen an open volume's resync marks are cleared when it is closed, so they don't count
   */
  Finding examine(
      PackedMap packed, boolean isOpen, Predicate<ServerId> isPresent, boolean hasDiskFailed) {
    VolumeId id = packed.volume();
    if (!packed.isReplicated()
        && disks.all().stream().allMatch(disk -> disk.ledger().find(id).isEmpty())) {
      return new Finding(true, false, false);
    }
    boolean isUsable = true;
    boolean needsWork = false;
    boolean mustLeaveASet = false;
    PartitionMap map = packed.unpack();
    for (int partition = 0; partition < map.size(); partition++) {
      PartitionState entry = map.entry(partition);
      if (disks.isLost(id, partition)) {
        // Reports name the partition by themselves.
        mustLeaveASet |=
            entry.inSync().contains(self)
                && entry.inSync().size() > 1
                && entry.inSync().stream().allMatch(isPresent);
        continue;
      }
      LineageMetadata records = disks.ledgerOf(id, partition).orElse(null);
      ReplicaRecord record = records == null ? ReplicaRecord.NONE : records.record(partition);
      if (entry.isBlank() && entry.inSync().contains(self)) {
        // The copy gets this record when the volume is opened.
        record = ReplicaRecord.empty(entry.epoch());
      }
      boolean isDoubtful = record.isNone() || record.isUnsure() || hasDiskFailed;
      boolean isMarked = !isOpen && records != null && records.isMarked(partition);
      if (!entry.isReplicated() || !entry.replicas().contains(self)) {
        needsWork |= !record.isNone() && record.member() <= entry.epoch();
      } else if ((isDoubtful || isMarked) && entry.inSync().contains(self)) {
        boolean areAllPresent = entry.inSync().stream().allMatch(isPresent);
        isUsable &= !record.isNone() && (areAllPresent || !record.isUnsure());
        boolean canBeRepaired =
            isDoubtful
                ? entry.inSync().size() > 1
                : entry.inSync().size() == entry.replicas().size();
        needsWork |= areAllPresent && canBeRepaired;
      }
    }
    return new Finding(isUsable, needsWork || mustLeaveASet, mustLeaveASet);
  }

  /**
   * Whether the store has extents of partitions that aren't placed here. Takes time for each stripe
   * unit.
   */
  boolean hasOrphanedExtents(KnownLineage volume) {
    ExtentUsage extents = volume.extents().filter(some -> some.unitLimit() > 0).orElse(null);
    if (extents == null) {
      return false;
    }
    PartitionMap map = volume.map().unpack();
    return IntStream.range(0, map.size())
        .filter(partition -> !map.entry(partition).replicas().contains(self))
        .anyMatch(partition -> extents.unitsOf(volume.layout(), partition).findAny().isPresent());
  }
}
