package io.sandrift.server.disks;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.ledger.ReplicaMetadata;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a moved partition on its new disk before the orphaned copy on the old disk is erased. It
 * repairs damaged blocks from the orphaned copy, if that provably has the same version of them.
 * While the old disk fails to read such a block, the orphaned copy stays, since the error may pass.
 * Used by one thread; blocks.
 */
final class OrphanedCopyRepair {
  private static final int GRAIN_BYTES = ReplicaMetadata.GRAIN_BYTES;

  private final Location location;
  private final Disk oldDisk;
  private final LineageStore orphan;
  private final Supplier<Map<Long, View>> views;
  private final LongFunction<Recency> recency;

  /**
   * @param recency of the orphaned copy's block at an offset in the volume
   */
  OrphanedCopyRepair(
      Location location,
      Disk oldDisk,
      LineageStore orphan,
      Supplier<Map<Long, View>> views,
      LongFunction<Recency> recency) {
    this.recency = recency;
    this.location = location;
    this.oldDisk = oldDisk;
    this.orphan = orphan;
    this.views = views;
  }

  /**
   * @param beforeUnit throws to stop
   * @throws StoreException if the orphaned copy must stay
   */
  void run(StripeLayout layout, int partition, PartitionCopier.Step beforeUnit)
      throws StoreException {
    for (var units = orphan.unitsOf(layout, partition).iterator(); units.hasNext(); ) {
      long unit = units.nextLong();
      beforeUnit.run();
      for (int grain = 0; grain < layout.unitBytes() / GRAIN_BYTES; grain++) {
        if (BlockingReads.findDamage(location, unit, grain, grain + 1)) {
          long start = unit * layout.unitBytes() + (long) grain * GRAIN_BYTES;
          // Before the first repair, which counts as a change.
          List<Recency> known =
              IntStream.range(0, BlockMasks.PER_GRAIN)
                  .mapToObj(block -> recency.apply(start + (long) block * BlockMasks.BYTES))
                  .toList();
          for (long view : views.get().keySet()) {
            repair(() -> views.get().get(view), unit, grain * GRAIN_BYTES, start, known);
          }
        }
      }
    }
  }

  private void repair(
      Supplier<@Nullable View> view, long unit, int offset, long inVolume, List<Recency> known)
      throws StoreException {
    ReadableSectors here =
        BlockingReads.await(
            location.disk(),
            then -> location.extents().salvage(view, unit, offset, GRAIN_BYTES, then));
    if (here.lost().isEmpty()) {
      return;
    }
    ReadableSectors old =
        BlockingReads.await(oldDisk, then -> orphan.salvage(view, unit, offset, GRAIN_BYTES, then));
    ReadableSectors both = here.withOutdated(old, at -> known.get(at / BlockMasks.BYTES));
    // An unverified block stays as it is: hosts may be writing a part of it.
    ReadableSectors good = new ReadableSectors(both.bytes(), both.lost(), here.doubted());
    if (!both.lost().equals(here.lost())) {
      IoStatus status =
          BlockingReads.await(
              location.disk(),
              then -> location.extents().repair(view, unit, offset, good, null, then::accept));
      if (status != IoStatus.OK
          || location.disk().call(location.extents()::flushAndWait) != IoStatus.OK) {
        throw new StoreException("a damaged block can't be written anew");
      }
    }
    if (old.mayYetRepair(both)) {
      throw new StoreException(
          "their disk can't read a block near byte %d now, and no other disk here has it; overwrite that block, or delete the snapshots that show it. To abandon it, unmount the old disk and remove it"
              .formatted(inVolume));
    }
    if (!both.withOutdated(old, at -> Recency.SAME).lost().equals(both.lost())) {
      throw new StoreException(
          "they may have the good form of a damaged block near byte %d, or an outdated one; overwrite that block, or delete the snapshots that show it"
              .formatted(inVolume));
    }
  }
}
