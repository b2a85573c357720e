package io.sandrift.server.store.snapshot;

import io.sandrift.server.store.index.LayerIndex;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.LayerNumberFilter;
import io.sandrift.server.store.layer.LiveViews;
import io.sandrift.server.store.layer.UnitDiff;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.layer.UnitSpace;
import io.sandrift.server.store.space.VolumeSpace;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Computes the changed ranges between two snapshots, and the space that snapshots and partitions
 * take, from a volume's index. It reads no data and takes no lock. Safe for all threads.
 */
public final class IndexQueries {

  /**
   * Up to this total size of a volume's slots, space is counted exactly. Above it, it is estimated.
   */
  private static final long EXACT_BYTES = 4L << 30;

  private final UnitRecords records;

  public IndexQueries(UnitRecords records) {
    this.records = records;
  }

  public void changes(
      @Nullable View since, View to, long first, long end, LongPredicate units, ChangeSink sink)
      throws RocksDBException {
    int unitBytes = records.unitBytes();
    Ranges ranges = new Ranges(sink);
    Consumer<LayerIndex.Records> compare =
        layered -> {
          if (since == null || tellsApart(layered.keys(), since, to)) {
            add(ranges, layered.unit() * unitBytes, new UnitDiff(layers(layered), since, to));
          }
        };
    if (since == null) {
      walk(first, end, units, plain -> ranges.add(plain * unitBytes, unitBytes, false), compare);
    } else {
      // A unit without layer records is the same in all views.
      long numbers = LayerNumberFilter.between(since, to);
      LongPredicate mayDiffer = records.layered().withAny(numbers).and(units);
      records
          .layered()
          .forEachRange(
              first,
              Math.min(end, records.unitLimit()),
              numbers,
              (from, until) -> records.index().scan(from, until, mayDiffer, compare::accept));
    }
    ranges.flush();
  }

  private static boolean tellsApart(List<LayerKey> keys, View one, View other) {
    for (LayerKey key : keys) {
      if (key.isIn(one) != key.isIn(other)) {
        return true;
      }
    }
    return false;
  }

  private void add(Ranges ranges, long start, UnitDiff changes) {
    for (int grain = 0; grain < records.grains(); grain++) {
      UnitDiff.OfGrain changed = changes.of(grain);
      for (int rest = changed.data() | changed.zeros(); rest != 0; rest &= rest - 1) {
        int offset =
            grain * BlockMasks.GRAIN_BYTES + Integer.numberOfTrailingZeros(rest) * BlockMasks.BYTES;
        ranges.add(
            start + offset, BlockMasks.BYTES, (changed.zeros() & BlockMasks.at(offset)) != 0);
      }
    }
  }

  public Map<Long, ViewUsage> usage(Map<Long, View> views, LongPredicate units)
      throws RocksDBException {
    Map<Long, View> ordered = new TreeMap<>(views);
    UnitSpace space = new UnitSpace(new LiveViews(ordered.values()));
    // Of a large volume's plain units, a sample stands for the rest.
    long plainUnitsPerSample = 1 + records.slots().space().slotBytes() / EXACT_BYTES;
    SplittableRandom gaps = new SplittableRandom(0);
    long[] untilSample = {0};
    long[] lastBytes = {0};
    walk(
        0,
        Long.MAX_VALUE,
        units,
        plain -> {
          if (untilSample[0]-- == 0) {
            untilSample[0] = gaps.nextLong(2 * plainUnitsPerSample - 1);
            lastBytes[0] = (long) mainBlocks(plain).cardinality() * BlockMasks.BYTES;
          }
          space.addPlain(lastBytes[0]);
        },
        layered -> {
          long[] inMainExtent = mainBlocks(layered.unit()).toLongArray();
          space.add(layers(layered), grain -> maskOf(inMainExtent, grain));
        });
    Map<Long, ViewUsage> usage = new TreeMap<>();
    for (Long number : ordered.keySet()) {
      int view = usage.size();
      usage.put(number, new ViewUsage(space.readBytes(view), space.ownBytes(view)));
    }
    return usage;
  }

  /**
   * Divides the volume's space among its partitions. Striping makes the units of a large volume's
   * partitions alike, so there it goes by their number, and reads nothing.
   */
  public long[] bytesByPartition(StripeLayout layout) throws RocksDBException {
    VolumeSpace space = records.slots().space();
    long[] shares = new long[layout.partitions()];
    if (space.slotBytes() > EXACT_BYTES || !space.isCounted()) {
      for (long unit = records.nextAllocated(0);
          unit >= 0;
          unit = records.nextAllocated(unit + 1)) {
        shares[layout.partitionOf(unit)]++;
      }
    } else {
      walk(
          0,
          Long.MAX_VALUE,
          unit -> true,
          plain -> shares[layout.partitionOf(plain)] += mainBytes(plain),
          layered -> shares[layout.partitionOf(layered.unit())] += bytes(layered));
    }
    double scale = (double) space.usedBytes() / Math.max(1, Arrays.stream(shares).sum());
    return Arrays.stream(shares).map(share -> Math.round(share * scale)).toArray();
  }

  private BitSet mainBlocks(long unit) {
    long mainExtent = records.mainExtent(unit);
    return mainExtent == UnitMap.NONE ? new BitSet() : records.slots().blocksWithData(mainExtent);
  }

  private static int maskOf(long[] blocks, int grain) {
    int first = grain * (BlockMasks.GRAIN_BYTES / BlockMasks.BYTES);
    int word = first / Long.SIZE;
    return word < blocks.length ? (int) (blocks[word] >>> (first % Long.SIZE)) & BlockMasks.ALL : 0;
  }

  /** At least a block, so that no partition with data seems empty. */
  private long mainBytes(long unit) {
    long mainExtent = records.mainExtent(unit);
    return mainExtent == UnitMap.NONE
        ? 0
        : Math.max(BlockMasks.BYTES, records.slots().mainExtents().writtenBytes(mainExtent));
  }

  private long bytes(LayerIndex.Records unit) {
    return mainBytes(unit.unit())
        + layers(unit).ownSlots().mapToLong(records.slots().grains()::writtenBytes).sum();
  }

  /**
   * A main extent may have come or gone since the records were read. One that came adds data that
   * aren't there, and one that went had none that a view shows: so no change is missed.
   */
  private UnitLayers layers(LayerIndex.Records unit) {
    return UnitLayers.of(
        records.grains(), records.hasMainExtent(unit.unit()), unit.decode(records.grains()));
  }

  /** Visits the units that have anything, in order. */
  private void walk(
      long first,
      long end,
      LongPredicate units,
      LongConsumer plain,
      Consumer<LayerIndex.Records> layered)
      throws RocksDBException {
    long[] next = {first};
    LongConsumer plainUpTo =
        limit -> {
          for (long unit = firstIn(next[0], limit); unit < limit; unit = firstIn(unit + 1, limit)) {
            if (isPlain(unit) && units.test(unit)) {
              plain.accept(unit);
            }
          }
          next[0] = limit + 1;
        };
    records
        .index()
        .scan(
            first,
            Math.min(end, records.unitLimit()),
            units,
            found -> {
              plainUpTo.accept(found.unit());
              layered.accept(found);
            });
    plainUpTo.accept(Math.min(end, records.unitLimit()));
  }

  /** The first allocated unit of a range, or its end. */
  private long firstIn(long from, long end) {
    long unit = from < end ? records.nextAllocated(from) : -1;
    return unit < 0 ? end : unit;
  }

  /** For a unit in which the scan found no layers. Loads no map of a volume that never had any. */
  private boolean isPlain(long unit) {
    return records.mayHaveLayers() ? records.hasMainExtent(unit) : records.isAllocated(unit);
  }

  /** Joins adjacent ranges of the same kind. */
  private static final class Ranges {
    private final ChangeSink sink;
    private long start;
    private long end;
    private boolean isZero;

    Ranges(ChangeSink sink) {
      this.sink = sink;
    }

    void add(long offset, long length, boolean zero) {
      if (offset != end || zero != isZero) {
        flush();
        start = offset;
        isZero = zero;
      }
      end = offset + length;
    }

    void flush() {
      if (end > start) {
        sink.changed(start, end - start, isZero);
      }
    }
  }
}
