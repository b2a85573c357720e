package io.sandrift.server.hosting;

import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.volume.backup.transfer.RequestWindow;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * One run of a few seconds that copies data from a snapshot into an independent clone, as a {@link
 * FencedCopy}. Its claim is a random number in the clone's record. Used once; blocks.
 */
final class CloneCopyAttempt implements FencedCopy.Claim<PendingCopy> {
  private static final String NEXUS = "independent-clone";
  private static final Duration RUN_TIME = Duration.ofSeconds(5);
  private static final int PIECE_BYTES = 1 << 20;

  /** Each thread has one piece in flight, so hosts' requests wait behind at most 4 MiB. */
  private static final int THREADS = 4;

  private final InternalDisks disks;
  private final VolumeTransitions transitions;
  private final Volume clone;
  private final long number = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  CloneCopyAttempt(InternalDisks disks, VolumeTransitions transitions, Volume clone) {
    this.disks = disks;
    this.transitions = transitions;
    this.clone = clone;
  }

  /**
   * Copies for a few seconds, and returns the saved progress.
   *
   * @param origin the volume that has the snapshot
   * @param ranges lists the snapshot's data ranges, starting at an offset
   * @throws CatalogException if a server or ZooKeeper fails, or another attempt has taken over
   */
  PendingCopy run(
      Volume origin,
      SnapshotPoint snapshot,
      LongFunction<ChangedRanges> ranges,
      BooleanSupplier isStopping) {
    Volume claimed = transitions.changeCopy(clone, copy -> copy.claimedBy(number));
    PendingCopy start = Objects.requireNonNull(claimed.status().copy());
    return new FencedCopy<>(() -> io(disks.openReclaimingSpace(clone, NEXUS), clone), this)
        .run(
            (to, checkpoint) -> {
              try (VolumeIo from = io(disks.open(origin, snapshot, NEXUS + "/" + number), origin)) {
                long end = System.nanoTime() + RUN_TIME.toNanos();
                BooleanSupplier isOver =
                    () -> isStopping.getAsBoolean() || System.nanoTime() - end > 0;
                return start.at(copy(start, from, to, ranges, isOver));
              }
            });
  }

  private static VolumeIo io(InternalDisks.Disk disk, Volume volume) {
    return new VolumeIo(disk, volume, UnavailableException::new);
  }

  @Override
  public void confirm() {
    transitions.changeCopy(clone, this::requireOwn);
  }

  @Override
  public void save(PendingCopy reached) {
    transitions.changeCopy(clone, copy -> requireOwn(copy).at(reached.copiedBytes()));
  }

  private PendingCopy requireOwn(PendingCopy copy) {
    if (copy.attempt() != number) {
      throw new CatalogRefusedException("another server has taken the copy over");
    }
    return copy;
  }

  /** Returns the offset below which all is written. */
  static long copy(
      PendingCopy start,
      VolumeIo from,
      VolumeIo to,
      LongFunction<ChangedRanges> ranges,
      BooleanSupplier isOver) {
    try (Worker threads = new Worker("copy-pieces", THREADS);
        RequestWindow window = new RequestWindow(threads)) {
      for (long offset = start.copiedBytes(); offset >= 0; ) {
        ChangedRanges page = ranges.apply(offset);
        for (ChangedRanges.Range range : page.ranges()) {
          long end = range.offset() + range.length();
          for (long at = range.offset(); at < end && !range.isZero(); ) {
            int length = (int) Math.min(PIECE_BYTES - at % PIECE_BYTES, end - at);
            window.submit(transfer(from, to, at, length));
            at += length;
            if (isOver.getAsBoolean()) {
              window.drain();
              return at;
            }
          }
        }
        offset = page.next();
      }
      window.drain();
      return start.sizeBytes();
    }
  }

  private static Runnable transfer(VolumeIo from, VolumeIo to, long offset, int length) {
    return () -> {
      byte[] content = new byte[length];
      from.read(offset, content, length);
      to.write(offset, content, length);
    };
  }
}
