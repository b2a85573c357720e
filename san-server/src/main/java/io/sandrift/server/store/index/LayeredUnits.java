package io.sandrift.server.store.index;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.LayerNumberFilter;
import io.sandrift.server.store.layer.UnitLayers;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Caches which stripe units of a volume may have snapshot layers. For each it keeps a {@link
 * LayerNumberFilter} of the layers, and whether the garbage collector is done with it. Any thread
 * reads; a thread that changes an entry holds its stripe unit's lock.
 */
public final class LayeredUnits {

  private final VolumeSummary volume;
  private final UnitMap entries;
  private final GcCandidates due;

  public LayeredUnits(StoreCache cache, VolumeSummary volume, LayerIndex index) {
    this.volume = volume;
    this.due = new GcCandidates(cache, volume.units());
    this.entries =
        new UnitMap(
            cache,
            unit -> volume.totals().hasLayers() && volume.units().get(unit),
            (first, end, sink) ->
                index.scan(first, end, records -> sink.put(records.unit(), filterOf(records))));
  }

  private static long filterOf(LayerIndex.Records records) {
    long numbers = 0;
    for (LayerKey key : records.keys()) {
      numbers |= LayerNumberFilter.of(key);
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

  public boolean mayHave(long unit, long numbers) {
    return (numbersIn(entries.get(unit)) & numbers) != 0;
  }

  /**
   * {@link #mayHave} as a test that loads nothing: a page takes as long to load as the scan that it
   * would shorten.
   */
  public LongPredicate withAny(long numbers) {
    return unit -> (numbersIn(entries.peek(unit)) & numbers) != 0;
  }

  private static long numbersIn(long entry) {
    if (entry == UnitMap.UNKNOWN) {
      return LayerNumberFilter.ALL;
    }
    return entry == UnitMap.NONE ? 0 : entry;
  }

  public void forEach(LongConsumer consumer) {
    if (!volume.totals().hasLayers()) {
      return;
    }
    for (long unit = volume.units().next(0); unit >= 0; unit = volume.units().next(unit + 1)) {
      if (contains(unit)) {
        consumer.accept(unit);
      }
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
    entries.update(unit, entry -> numbersIn(entry) | numbers);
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
