package io.sandrift.server.disks;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.ledger.ReplicaMetadata;
import io.sandrift.server.replication.protocol.GrainSet;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies some partitions of a lineage (a volume with its snapshots and clones), including the
 * snapshots' data, from one disk of this server to others. It tracks the grains (64 KiB regions)
 * that hosts write meanwhile, so that they can be copied again. Used by one thread; blocks.
 */
final class PartitionCopier implements AutoCloseable {
  private static final int GRAIN_BYTES = ReplicaMetadata.GRAIN_BYTES;
  private static final long TIMEOUT_SECONDS = 60;

  /** One read at a time would get next to nothing of a disk with a long queue. */
  private static final int UNITS_AHEAD = 8;

  private final StripeLayout layout;
  private final Location source;
  private final Map<Integer, Location> targets;
  private final int grainsInUnit;

  /**
   * The grains that were written since they were copied, counted from the volume's start. Guarded
   * by itself.
   */
  private final GrainSet written = new GrainSet();

  /**
   * @param targets by partition; they have nothing of it
   */
  PartitionCopier(StripeLayout layout, Location source, Map<Integer, Location> targets) {
    this.layout = layout;
    this.source = source;
    this.targets = Map.copyOf(targets);
    this.grainsInUnit = layout.unitBytes() / GRAIN_BYTES;
    source.extents().watchWrites(this::noteWrite);
  }

  private void noteWrite(long unit, int offset, int length) {
    long first = unit * grainsInUnit;
    for (long grain = first + offset / GRAIN_BYTES;
        grain <= first + (offset + length - 1L) / GRAIN_BYTES;
        grain++) {
      if (targets.containsKey(layout.partitionOf(grain / grainsInUnit))) {
        setWritten(Math.toIntExact(grain), 1, true);
      }
    }
  }

  private void setWritten(int first, int count, boolean isWritten) {
    synchronized (written) {
      written.set(first, first + count, isWritten);
    }
  }

  /**
   * @param beforeUnit throws to stop the copy
   */
  void copyAll(Step beforeUnit) throws StoreException {
    for (int partition : targets.keySet()) {
      PrimitiveIterator.OfLong units = source.extents().unitsOf(layout, partition).iterator();
      Queue<Long> fetched = new ArrayDeque<>();
      while (units.hasNext() || !fetched.isEmpty()) {
        beforeUnit.run();
        while (fetched.size() < UNITS_AHEAD && units.hasNext()) {
          long unit = units.nextLong();
          source.extents().prefetch(unit);
          fetched.add(unit);
        }
        copy(Math.toIntExact(fetched.remove() * grainsInUnit), grainsInUnit);
      }
    }
  }

  /**
   * Has those grains copied again whose checksums differ at their targets. A drive that drops a
   * block's write and its checksum's leaves a block that no read finds damaged.
   *
   * @param beforeUnit throws to stop
   */
  void compareAll(Supplier<Map<Long, View>> views, Step beforeUnit) throws StoreException {
    for (Map.Entry<Integer, Location> target : targets.entrySet()) {
      for (var units = source.extents().unitsOf(layout, target.getKey()).iterator();
          units.hasNext(); ) {
        long unit = units.nextLong();
        beforeUnit.run();
        // While the cache has the new checksums, only this shows that the disk has old blocks.
        BlockingReads.findDamage(target.getValue(), unit, 0, grainsInUnit);
        Map<Long, View> now = views.get();
        List<Long> here = digest(source, unit, now);
        List<Long> there = digest(target.getValue(), unit, now);
        for (int grain = 0; grain < grainsInUnit; grain++) {
          if (!here.get(grain).equals(there.get(grain))) {
            setWritten(Math.toIntExact(unit * grainsInUnit + grain), 1, true);
          }
        }
      }
    }
  }

  private static List<Long> digest(Location location, long unit, Map<Long, View> views)
      throws StoreException {
    List<Long> numbers = views.keySet().stream().sorted().toList();
    return BlockingReads.await(
        location.disk(),
        then -> location.extents().digestViews(unit, numbers, views::get, false, then));
  }

  interface Step {
    void run() throws StoreException;
  }

  /** How many grains must be copied again. */
  int backlog() {
    synchronized (written) {
      return written.size();
    }
  }

  /** Makes one pass over the grains that were written; false if the time was over first. */
  boolean copyWritten(Duration timeout) throws StoreException {
    long end = System.nanoTime() + timeout.toNanos();
    GrainSet pass;
    synchronized (written) {
      pass = written.copy();
    }
    for (int grain = pass.next(0); grain >= 0; grain = pass.next(grain + 1)) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      copy(grain, 1);
    }
    return true;
  }

  /** Copies neighbouring grains of one unit. */
  private void copy(int number, int count) throws StoreException {
    // Remove the mark before the read, so that a write that the read misses marks the grain again.
    setWritten(number, count, false);
    long unit = number / grainsInUnit;
    int grain = number % grainsInUnit;
    Location target = Objects.requireNonNull(targets.get(layout.partitionOf(unit)));
    if (!source.extents().isAllocated(unit)) {
      require(target.disk().call(() -> target.extents().erase(unit)));
      return;
    }
    for (HistoryPart.Place from = HistoryPart.Place.startOf(grain); from != null; ) {
      from = copyPart(unit, from, grain + count, target);
    }
  }

  private HistoryPart.@Nullable Place copyPart(
      long unit, HistoryPart.Place from, int end, Location target) throws StoreException {
    HistoryPart part = BlockingReads.readPart(source, unit, from, end);
    require(
        target
            .disk()
            .call(
                () -> {
                  CompletableFuture<IoStatus> restored = new CompletableFuture<>();
                  target.extents().restoreHistory(unit, part, false, restored::complete);
                  return restored.join();
                }));
    return part.nextBefore(end);
  }

  void flush() throws StoreException {
    for (Location target : Set.copyOf(targets.values())) {
      // The ledger drops the records of a volume that the store has forgotten in a power cut.
      target.extents().recordWithNextFlush();
      require(target.disk().call(target.extents()::flushAndWait));
    }
  }

  /**
   * Copies marks and records durably, once no replica runs. Marks go first: a record relies on
   * them.
   */
  void copyLedgers() throws StoreException {
    for (Map.Entry<Integer, Location> target : targets.entrySet()) {
      ReplicaMetadata from = source.ledger().partition(target.getKey());
      ReplicaMetadata to = target.getValue().ledger().partition(target.getKey());
      require(target.getValue().disk().call(() -> copyLedger(from, to)));
    }
  }

  private static IoStatus copyLedger(ReplicaMetadata from, ReplicaMetadata to) throws Exception {
    GrainSet marks = from.marks();
    if (!marks.isEmpty()) {
      marks.forEachRun((first, end) -> to.mark(first, end - first));
      CompletableFuture<Boolean> isDurable = new CompletableFuture<>();
      to.whenDurable(isDurable::complete);
      if (!isDurable.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return IoStatus.MEDIUM_ERROR;
      }
    }
    if (from.record().isNone()) {
      return IoStatus.OK;
    }
    CompletableFuture<IoStatus> saved = new CompletableFuture<>();
    to.save(from.record(), () -> saved.complete(IoStatus.OK));
    return saved.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static void require(IoStatus status) throws StoreException {
    if (status != IoStatus.OK) {
      throw new StoreException(
          status == IoStatus.NO_SPACE
              ? "the other disk is full"
              : "the other disk answers " + status);
    }
  }

  @Override
  public void close() {
    source.extents().watchWrites(null);
  }
}
