package io.sandrift.server.store.index;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.LayerNumberFilter;
import io.sandrift.server.store.layer.UnitLayers;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.rocksdb.RocksDBException;

/**
 * Caches which stripe units of a volume may have snapshot layers. For each it keeps a {@link
 * LayerNumberFilter} of the layers, and whether the garbage collector is done with it. Any thread
 * reads; a thread that changes an entry holds its stripe unit's lock.
 */
public final class LayeredUnits {

  /** Gets a range of stripe units, without its end. */
  public interface RangeVisitor {
    void visit(long first, long end) throws RocksDBException;
  }

  private final VolumeSummary volume;
  private final UnitMap entries;
  private final PageFilters pages;
  private final GcCandidates due;

  public LayeredUnits(StoreCache cache, VolumeSummary volume, LayerIndex index) {
    this.volume = volume;
    this.due = new GcCandidates(cache, volume.units());
    UnitMap.Source filters =
        (first, end, sink) ->
            index.scan(first, end, records -> sink.put(records.unit(), filterOf(records)));
    this.entries =
        new UnitMap(
            cache, unit -> volume.totals().hasLayers() && volume.units().get(unit), filters);
    this.pages = new PageFilters(cache, filters);
  }

  private static long filterOf(LayerIndex.Records records) {
    long numbers = LayerNumberFilter.EMPTY;
    for (LayerKey key : records.keys()) {
      numbers = LayerNumberFilter.union(numbers, LayerNumberFilter.of(key));
    }
    return numbers;
  }

  /** See {@link UnitMap#openWindow}. */
  public UnitMap.Window openWindow() {
    return entries.openWindow();
  }

  /** Whether memory alone shows that the unit has no layers. */
  public boolean isKnownPlain(long unit) {
    return !volume.totals().hasLayers() || entries.peek(unit) == UnitMap.NONE;
  }

  public boolean contains(long unit) {
    return entries.get(unit) != UnitMap.NONE;
  }

  /** Visits, in order, those parts of a range that may have layers with some of these numbers. */
  public void forEachRange(long first, long end, long numbers, RangeVisitor visitor)
      throws RocksDBException {
    if (!volume.totals().hasLayers() || numbers == LayerNumberFilter.EMPTY) {
      return;
    }
    long unit = volume.units().next(first);
    while (unit >= 0 && unit < end) {
      long page = UnitPage.numberOf(unit);
      long pageEnd = (page + 1) * UnitPage.UNITS;
      if (numbers == LayerNumberFilter.ALL || LayerNumberFilter.overlap(numbers, pages.of(page))) {
        visitor.visit(unit, Math.min(end, pageEnd));
      }
      unit = volume.units().next(pageEnd);
    }
  }

  /**
   * Tests whether a unit may have a layer with one of these numbers. It loads nothing: a page takes
   * as long to load as the scan that it would shorten.
   */
  public LongPredicate withAny(long numbers) {
    return unit -> mayHave(entries.peek(unit), numbers);
  }

  private static boolean mayHave(long entry, long numbers) {
    return entry != UnitMap.NONE && LayerNumberFilter.overlap(numbers, numbersIn(entry));
  }

  private static long numbersIn(long entry) {
    if (entry == UnitMap.UNKNOWN) {
      return LayerNumberFilter.ALL;
    }
    return entry == UnitMap.NONE ? LayerNumberFilter.EMPTY : entry;
  }

  /**
   * Visits the units that may have a layer with one of these numbers.
   *
   * @throws UncheckedIOException if the index can't be read
   */
  public void forEach(long numbers, LongConsumer consumer) {
    StoredBitmap units = volume.units();
    try {
      forEachRange(
          0,
          Long.MAX_VALUE,
          numbers,
          (first, end) -> {
            for (long unit = first; unit >= 0 && unit < end; unit = units.next(unit + 1)) {
              if (mayHave(entries.get(unit), numbers)) {
                consumer.accept(unit);
              }
            }
          });
    } catch (RocksDBException e) {
      throw UnitMap.unreadable(e);
    }
  }

  /** The first unit from this one on that the collector must visit, or {@link UnitMap#NONE}. */
  public long nextToCollect(long from) {
    long unit = volume.totals().hasLayers() ? due.next(from) : UnitMap.NONE;
    while (unit != UnitMap.NONE && !contains(unit)) {
      due.remove(unit);
      // Without the unit's lock, it may have got its first layer meanwhile.
      collectAgain(unit);
      unit = due.next(unit + 1);
    }
    return unit;
  }

  public void changed(long unit, List<Layer> layers) {
    long numbers = LayerNumberFilter.of(layers);
    pages.add(unit, numbers);
    entries.update(unit, entry -> LayerNumberFilter.union(numbersIn(entry), numbers));
    due.add(unit);
  }

  public void collected(long unit, UnitLayers all) {
    entries.put(unit, LayerNumberFilter.of(all.layers()));
    due.remove(unit);
  }

  public void collectAgain(long unit) {
    if (contains(unit)) {
      due.add(unit);
    }
  }

  public void remove(long unit) {
    entries.put(unit, UnitMap.NONE);
    due.remove(unit);
  }
}
