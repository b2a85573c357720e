package io.sandrift.server.disks;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.replication.FaultPoint;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.replication.protocol.LocationChoice.Verdict;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases the old copy of a partition that stays on a disk after the partition has moved to another
 * disk. It erases such an orphaned copy only once {@code LocationChoice} finds that this is safe.
 * Used by the disk mover's thread; blocks.
 */
record OrphanedCopySweeper(
    MovableCopies copies,
    Disks disks,
    DiskRegistry registry,
    Runnable saveSpares,
    LongSupplier clock) {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanedCopySweeper.class);
  private static final long REFRESH_SECONDS = 10;

  void sweep(DiskMoveProgress work, Disk disk) {
    boolean isDone = true;
    for (VolumeId id : disk.store().volumes()) {
      isDone &=
          !copies.isStopping().getAsBoolean()
              && sweep(work, disk, id, new Relocation.TargetWrites());
    }
    work.swept = isDone ? disk : null;
  }

  /** Returns whether the lineage has no orphaned copy there that must be looked at again. */
  boolean sweep(DiskMoveProgress work, Disk disk, VolumeId id, Relocation.TargetWrites arrival) {
    KnownLineage known = copies.volumes().known().find(id).orElse(null);
    if (known == null) {
      return true;
    }
    try {
      return hasTrueLocations(known) && judge(work, disk, known.spec(), arrival);
    } catch (StoreException | RuntimeException e) {
      if (FaultHandler.reportIfBug("Freeing orphaned data", e)) {
        work.fail(kept(known.spec(), "see the server's log: " + e), clock.getAsLong());
      }
      LOG.debug("Orphaned copies of volume {} are freed later: {}", id, e.toString());
      return false;
    }
  }

  /** Corrects the locations of a lineage that was opened before one of its disks came. */
  private boolean hasTrueLocations(KnownLineage known) throws StoreException {
    Set<Integer> found = disks.foundElsewhere(known.spec(), known.map().unpack()).keySet();
    if (!found.isEmpty()) {
      copies.open(known.id()).correct(found);
    }
    return found.isEmpty();
  }

  private boolean judge(
      DiskMoveProgress work, Disk disk, LineageSpec spec, Relocation.TargetWrites arrival)
      throws StoreException {
    Locations locations = registry.find(spec.id()).orElse(null);
    if (locations == null || locations.uses(Locations.UNKNOWN)) {
      return true;
    }
    List<Integer> strays =
        IntStream.range(0, spec.partitions())
            .filter(p -> locations.diskOf(p) != disk.number() && disks.hasAnything(disk, spec, p))
            .boxed()
            .toList();
    if (strays.isEmpty()) {
      return true;
    }
    // A backup of the catalog on an added disk must not name a location whose data are gone.
    saveSpares.run();

    HostedLineage volume = copies.volumes().open(spec.id()).join();
    volume.refreshBeforeFreeing().orTimeout(REFRESH_SECONDS, TimeUnit.SECONDS).join();
    boolean isDone = true;
    for (int partition : strays) {
      if (copies.isStopping().getAsBoolean() || !disk.answers()) {
        return false;
      }
      PartitionState entry = volume.map().entry(partition);
      Verdict verdict = disks.judge(spec, partition, entry, disk);
      if (verdict == Verdict.ERASE) {
        try {
          if (copies.isPlaced(entry)) {
            copies
                .open(spec.id())
                .repairFrom(disk, partition, arrival, copies.keepOpenStep(spec.id(), () -> true));
          }
          disks.eraseOrphan(spec, partition, entry, disk);
          FaultPoint.reach(copies.self(), "home-freed");
        } catch (StoreException e) {
          isDone = false;
          work.fail(kept(spec, String.valueOf(e.getMessage())), clock.getAsLong());
        }
      } else if (verdict == Verdict.PRESERVE) {
        work.preserved.add(spec.id());
      } else {
        isDone = false;
        if (!registry.takesCopies(disk.number())) {
          work.problem = kept(spec, "the copies that replace them aren't in sync yet");
        }
      }
    }
    return isDone;
  }

  private static String kept(LineageSpec spec, String why) {
    return "old copies of volume '%s' are kept: %s".formatted(spec.name(), why);
  }
}
