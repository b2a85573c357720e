package io.sandrift.server.store.snapshot;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.LayerNumberFilter;
import io.sandrift.server.store.layer.LiveViews;
import io.sandrift.server.store.layer.MergePlan;
import io.sandrift.server.store.layer.MergePlanner;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.rewrite.UnitRewriter;
import io.sandrift.server.store.unit.UnitEdit;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;

/**
 * The garbage collector for deleted snapshots and clones: it frees the blocks that no remaining
 * view (volume, clone or snapshot) reads, and merges their copy-on-write layers, as {@link
 * MergePlanner} plans it. It handles stripe units in batches, and holds none of their locks across
 * a flush:
 *
 * <pre>
 *   trim ─▶ flush ─▶ copy ─▶ flush ─▶ merge
 * </pre>
 *
 * <p>A stripe unit with nothing left to do is marked as done. It isn't read again until its records
 * change, or a view that may affect it is deleted. So an interrupted pass resumes where it stopped.
 * One thread at a time.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
public final class LayerGarbageCollector {

  private static final int BATCH_GRAINS = 2048;

  /** Small, since clients' flushes wait for it and a full disk takes it from the reserve. */
  private static final int BATCH_BYTES = 8 << 20;

  /**
   * One for pending blocks, one to merge, one to fold what that left, one to find it done, one
   * spare.
   */
  private static final int SWEEPS = 5;

  private final UnitRecords records;
  private final UnitIo io;
  private final UnitRewriter rewriter;
  private final Supplier<IoStatus> flush;
  private final BackgroundThrottle throttle;

  /** The grains that were trimmed, by unit. */
  private final Map<Long, List<MergePlan>> batch = new TreeMap<>();

  private int batchGrains;
  private long batchBytes;
  private LiveViews views = new LiveViews(List.of());

  /**
   * The findings of the present sweep: work that it did, pending blocks, units that it had to skip.
   */
  private boolean hasWorked;

  private boolean needsFlush;
  private boolean hasSkipped;

  public LayerGarbageCollector(
      UnitRecords records,
      UnitIo io,
      UnitRewriter rewriter,
      Supplier<IoStatus> flush,
      BackgroundThrottle throttle) {
    this.rewriter = rewriter;
    this.throttle = throttle;
    this.records = records;
    this.io = io;
    this.flush = flush;
  }

  public synchronized boolean collect(LiveViews live, long number, BooleanSupplier shouldContinue) {
    long freed = live.freedSince(views, number);
    records
        .layered()
        .forEach(freed, unit -> attempt(unit, () -> records.layered().collectAgain(unit)));
    views = live;
    try {
      for (int i = 0; i < SWEEPS && sweep(number, shouldContinue); i++) {
        if (!hasWorked && !needsFlush) {
          return !hasSkipped;
        }
        if (needsFlush && flush.get() != IoStatus.OK) {
          break;
        }
      }
      return false;
    } finally {
      clearBatch();
    }
  }

  /**
   * Whether no unit has a layer of these branches. Units that have one are looked at by the next
   * pass.
   *
   * @param isFinal whether a result of true must stay true, even after a power cut or a copy from
   *     another store
   */
  public synchronized boolean isFreeOf(Set<Long> branches, boolean isFinal) {
    if (isFinal) {
      records.merges().refuse(branches);
      // A copy that began before the refusal may be adding such a layer.
      if (records.merges().isAnyPinned()) {
        return false;
      }
    }
    return !mayHaveLayerOf(branches::contains) && (!isFinal || flush.get() == IoStatus.OK);
  }

  /** Whether some unit has a layer of such a branch, or can't be read. */
  public synchronized boolean mayHaveLayerOf(LongPredicate branches) {
    hasSkipped = false;
    records
        .layered()
        .forEach(LayerNumberFilter.ALL, unit -> attempt(unit, () -> lookFor(branches, unit)));
    return hasSkipped;
  }

  private void lookFor(LongPredicate branches, long unit) throws IOException, RocksDBException {
    if (records.isLayered(unit)
        && records.layers(unit).layers().stream()
            .anyMatch(layer -> branches.test(layer.key().branch()))) {
      records.layered().collectAgain(unit);
      hasSkipped = true;
    }
  }

  /** Returns whether it got to the end. */
  private boolean sweep(long number, BooleanSupplier shouldContinue) {
    hasWorked = false;
    needsFlush = false;
    hasSkipped = false;
    for (long next = records.layered().nextToCollect(0);
        next != UnitMap.NONE;
        next = records.layered().nextToCollect(next + 1)) {
      if (io.isRetired() || !shouldContinue.getAsBoolean()) {
        finishBatch();
        return false;
      }
      long unit = next;
      attempt(unit, () -> trim(unit, number));
      if ((batchGrains >= BATCH_GRAINS || batchBytes >= BATCH_BYTES) && !finishBatch()) {
        return false;
      }
    }
    return finishBatch();
  }

  private void trim(long unit, long number) throws IOException, RocksDBException {
    if (!records.isLayered(unit)) {
      return;
    }
    UnitLayers layers = records.layers(unit);
    long synced = records.generations().synced();
    if (layers.hasNumberAbove(number) || records.merges().isPinned(unit)) {
      hasSkipped = true;
    } else if (!layers.hasData()) {
      records.erase(unit);
    } else if (layers.isPlain(synced)) {
      records.makePlain(unit);
    } else if (layers.isPlain(Long.MAX_VALUE)) {
      needsFlush = true;
    } else {
      List<MergePlan> plans = MergePlanner.plan(layers, views);
      if (plans.isEmpty()) {
        records.layered().collected(unit, layers);
      }
      // The data under a pending block are needed again after a power cut.
      needsFlush |= plans.removeIf(plan -> layers.isPending(plan.grain(), synced));
      if (!plans.isEmpty()) {
        begin(unit, layers, plans);
      }
    }
  }

  private void begin(long unit, UnitLayers layers, List<MergePlan> plans)
      throws IOException, RocksDBException {
    try (UnitEdit edit = new UnitEdit(records, unit, layers.layers())) {
      plans.forEach(plan -> edit.replace(plan.grain(), plan.trimmed()));
      edit.commit(null);
    }
    batch.put(unit, plans);
    if (records.mayBeCompressed(unit)) {
      batchBytes += records.unitBytes();
    }
    for (MergePlan plan : plans) {
      records.merges().begin(unit, plan);
      batchGrains++;
      batchBytes += plan.copiedBytes();
      for (MergePlan.Copy copy : plan.copies()) {
        records
            .slots()
            .prefetch(records.mainExtent(unit), copy.from(), plan.grain(), copy.blocks());
      }
    }
  }

  private boolean finishBatch() {
    return batch.isEmpty()
        || io.unsealed(
                batch.keySet().iterator().next(),
                () -> mergeBatch() ? IoStatus.OK : IoStatus.UNAVAILABLE)
            == IoStatus.OK;
  }

  private boolean mergeBatch() {
    long began = System.nanoTime();
    if (flush.get() != IoStatus.OK) {
      return false;
    }
    Set<Long> decompressed = new TreeSet<>();
    batch.forEach((unit, plans) -> plans.forEach(plan -> copy(unit, plan.grain(), decompressed)));
    boolean isFlushed = flush.get() == IoStatus.OK;
    if (isFlushed) {
      batch.keySet().forEach(unit -> attempt(unit, () -> merge(unit)));
      clearBatch();
    }
    rewriter.compressIfSpaceIsScarce(decompressed);
    throttle.pauseAfterStep(began);
    return isFlushed;
  }

  private void copy(long unit, int grain, Set<Long> decompressed) {
    UnitIo.Work copy = () -> records.merges().copy(unit, records.mainExtent(unit), grain);
    hasSkipped |=
        rewriter.borrowingFor(unit, () -> io.exclusive(unit, "merged", copy), decompressed)
            != IoStatus.OK;
  }

  private void merge(long unit) throws IOException, RocksDBException {
    List<MergePlan> plans = records.merges().end(unit);
    try (UnitEdit edit = new UnitEdit(records, unit, records.layers(unit).layers())) {
      plans.forEach(plan -> edit.replace(plan.grain(), plan.merged()));
      edit.commit(null);
    }
    hasWorked |= !plans.isEmpty();
    hasSkipped |= plans.isEmpty();
  }

  private void clearBatch() {
    batch.keySet().forEach(unit -> attempt(unit, () -> records.merges().cancel(unit)));
    batch.clear();
    batchGrains = 0;
    batchBytes = 0;
  }

  private void attempt(long unit, UnitIo.Work work) {
    if (io.exclusive(unit, "merged", work) != IoStatus.OK) {
      hasSkipped = true;
    }
  }
}
