package io.sandrift.server.store;

import io.sandrift.server.store.checksum.CheckedFile;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.rocksdb.RocksDBException;

/**
 * The damage that reads and scrubs have found in a store, and the lineages that it affects. Safe
 * for all threads.
 */
public final class StoreDamage {

  private final ExtentStore store;
  private volatile Runnable listener = () -> {};

  StoreDamage(ExtentStore store) {
    this.store = store;
  }

  /** Tells one listener whenever there may be new damage; it must not block. */
  public void watch(Runnable onDamage) {
    listener = onDamage;
  }

  void mayHaveGrown() {
    listener.run();
  }

  /** How many blocks were found damaged since the start. */
  public long foundBlocks() {
    return sum(CheckedFile::foundBlocks);
  }

  /** How many are damaged now, with those that no volume shows. */
  public long blocks() {
    return sum(file -> file.damage().count());
  }

  /** Grows whenever a block turns out damaged, or good again. */
  public long changes() {
    return sum(file -> file.damage().changes());
  }

  /** The units of a lineage that have damaged slots. Blocks, and may read all its records. */
  public SortedSet<Long> units(VolumeId lineage) throws StoreException {
    SortedSet<Long> units = new TreeSet<>();
    LineageStore volume = store.find(lineage).orElse(null);
    if (volume == null) {
      return units;
    }
    UnitRecords records = volume.records();
    SlotPool pieces = records.slots().pieces();
    try {
      if (hasDamage(volume.slots())) {
        store
            .index()
            .readExtents(
                lineage,
                0,
                Long.MAX_VALUE,
                (unit, home) -> {
                  if (volume.slots().isDamaged(home, 0, records.unitBytes())) {
                    units.add(unit);
                  }
                });
      }
      if (!hasDamage(pieces)) {
        return units;
      }
      records
          .index()
          .scan(
              0,
              Long.MAX_VALUE,
              found -> {
                if (new UnitLayers(records.pieces(), found.decode(records.pieces()))
                    .ownSlots()
                    .anyMatch(slot -> pieces.isDamaged(slot, 0, pieces.slotBytes()))) {
                  units.add(found.unit());
                }
              });
    } catch (RocksDBException e) {
      throw new StoreException(
          "the records of volume " + lineage + " can't be read: " + e.getMessage(), e);
    }
    return units;
  }

  /** The damaged ranges of a unit that these views can see. Blocks. */
  public List<DamagedRange> ranges(VolumeId lineage, long unit, Map<Long, View> views) {
    LineageStore volume = store.find(lineage).orElse(null);
    return volume == null ? List.of() : volume.damage(unit, views);
  }

  private static boolean hasDamage(SlotPool slots) {
    return slots.openFiles().values().stream().anyMatch(file -> file.damage().count() > 0);
  }

  private long sum(ToLongFunction<CheckedFile> number) {
    return store.families().stream()
        .flatMap(family -> family.openFiles().values().stream())
        .mapToLong(number)
        .sum();
  }
}
