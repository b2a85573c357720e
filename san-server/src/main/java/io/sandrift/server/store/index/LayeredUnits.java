package io.sandrift.server.store.index;

import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.NumberFilter;
import io.sandrift.server.store.layer.UnitLayers;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * In-memory state of the units that may have layer records: a {@link NumberFilter} of their layers,
 * and whether the collector is done with them. Any thread reads; a thread that changes an entry
 * holds its unit's lock.
 */
public final class LayeredUnits {

  private static final long COLLECTED = 1L << NumberFilter.BITS;

  private final VolumeSummary volume;
  private final UnitMap entries;

  public LayeredUnits(VolumeSummary volume, LayerIndex index) {
    this.volume = volume;
    this.entries =
        new UnitMap(
            (first, count) -> volume.totals().hasLayers() && volume.units().isAnyIn(first, count),
            (first, end, sink) ->
                index.scan(first, end, records -> sink.put(records.unit(), filterOf(records))));
  }

  private static long filterOf(LayerIndex.Records records) {
    long numbers = 0;
    for (LayerKey key : records.keys()) {
      numbers |= NumberFilter.of(key);
    }
    return numbers;
  }

  public boolean isAtHand(long unit) {
    return entries.isAtHand(unit);
  }

  public boolean contains(long unit) {
    return entries.get(unit) != UnitMap.NONE;
  }

  public boolean mayHave(long unit, long numbers) {
    return (numbersOf(unit) & numbers) != 0;
  }

  /**
   * Loads a range, and returns {@link #mayHave} for it as a test that loads nothing. A scan asks
   * with the database's lock held, and a load takes that lock after its own.
   */
  public LongPredicate withAny(long numbers, long first, long end) {
    entries.loadAll(first, Math.min(end, volume.units().limit()));
    return unit -> {
      long entry = entries.peek(unit, volume.units().get(unit) ? NumberFilter.ALL : UnitMap.NONE);
      return (numbersIn(entry) & numbers) != 0;
    };
  }

  private long numbersOf(long unit) {
    return numbersIn(entries.get(unit));
  }

  private static long numbersIn(long entry) {
    return entry == UnitMap.NONE ? 0 : entry & NumberFilter.ALL;
  }

  private long next(long from) {
    return entries.next(from, volume.units().limit());
  }

  public void forEach(LongConsumer consumer) {
    for (long unit = next(0); unit != UnitMap.NONE; unit = next(unit + 1)) {
      consumer.accept(unit);
    }
  }

  /** The first unit from this one on that the collector must visit, or {@link UnitMap#NONE}. */
  public long nextToCollect(long from) {
    long unit = next(from);
    while (unit != UnitMap.NONE && (entries.get(unit) & COLLECTED) != 0) {
      unit = next(unit + 1);
    }
    return unit;
  }

  public void changed(long unit, List<Layer> layers) {
    entries.update(unit, entry -> numbersIn(entry) | NumberFilter.of(layers));
  }

  public void collected(long unit, UnitLayers all) {
    entries.put(unit, COLLECTED | NumberFilter.of(all.layers()));
  }

  public void collectAgain(long unit) {
    if (contains(unit)) {
      entries.put(unit, numbersOf(unit));
    }
  }

  public void remove(long unit) {
    entries.put(unit, UnitMap.NONE);
  }
}
