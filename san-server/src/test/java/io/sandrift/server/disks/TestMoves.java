package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.protocol.LocationChoice.Verdict;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.partition.PartitionState;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Lets the tests of other packages move partitions between disks. */
public final class TestMoves {
  private TestMoves() {}

  /** Moves a partition, and erases its source if that may go. Blocks. */
  public static void move(
      ServerId self,
      Disks disks,
      ClosableLineage volume,
      int partition,
      Disk from,
      Disk to,
      BooleanSupplier isStopping,
      Runnable beforeEachStep)
      throws StoreException {
    Relocation move =
        new Relocation(
            self, disks, volume, disks.opened(volume.spec().id()).orElseThrow(), isStopping);
    try (Relocation.TargetWrites arrival = new Relocation.TargetWrites()) {
      move.move(Map.of(partition, to), arrival, beforeEachStep::run);
      PartitionState entry = volume.refresh().join().entry(partition);
      if (disks.judge(volume.spec(), partition, entry, from) == Verdict.ERASE) {
        move.repairFrom(from, partition, arrival, () -> {});
        disks.eraseOrphan(volume.spec(), partition, entry, from);
      }
    }
  }
}
