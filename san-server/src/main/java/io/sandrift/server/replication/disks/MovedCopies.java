package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Freshness;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the copies that this server has moved between its disks, unknown to the catalog. A catalog
 * that was recovered without this server names homes that its last moves have emptied. Only
 * partitions that wait for {@code sandrift volume recover} are looked for. Doesn't block.
 */
public final class MovedCopies {
  private final List<ServerId> placeholder;
  private final Disks disks;

  MovedCopies(ServerId self, Disks disks) {
    this.placeholder = List.of(MissingDisk.of(self));
    this.disks = disks;
  }

  /** Whether the only copy in sync was on a newer disk of this server. */
  public boolean awaitsRecovery(PartitionEntry entry) {
    return entry.inSync().equals(placeholder);
  }

  /** Whether a recovery must wait: it might go on from the wrong disk, and free the right one. */
  public boolean mayBeElsewhere(LineageSpec spec, int partition, PartitionEntry entry) {
    return awaitsRecovery(entry)
        && (disks.isOneAwaited() || betterHome(spec, partition, entry).isPresent());
  }

  /** Returns the working disk that has most of a partition, if it has more than the home. */
  public Optional<Disk> betterHome(LineageSpec spec, int partition, PartitionEntry entry) {
    if (!awaitsRecovery(entry) || disks.isLost(spec.id(), partition)) {
      return Optional.empty();
    }
    int home = disks.homesOf(spec.id()).diskOf(partition);
    return disks.working().stream()
        .filter(disk -> disk.number() != home && hasOldCopy(disk, spec, partition))
        .max(Comparator.comparingLong(disk -> size(disk, spec, partition)))
        .filter(
            best ->
                size(best, spec, partition)
                    > disks.find(home).map(disk -> size(disk, spec, partition)).orElse(0L));
  }

  private static long size(Disk disk, LineageSpec spec, int partition) {
    return Disks.units(disk, spec, partition).count();
  }

  private static boolean hasOldCopy(Disk disk, LineageSpec spec, int partition) {
    return disk.ledger()
            .find(spec.id())
            .filter(its -> its.record(partition).equals(Freshness.OLD_COPY))
            .isPresent()
        && Disks.units(disk, spec, partition).findAny().isPresent();
  }
}
