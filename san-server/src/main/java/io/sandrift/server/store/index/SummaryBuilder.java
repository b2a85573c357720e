package io.sandrift.server.store.index;

import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.volume.catalog.VolumeId;
import java.util.function.Function;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Builds an {@link IndexSummary} by reading all records of the index, and checks that they are
 * consistent. Changes nothing.
 */
final class SummaryBuilder {
  private final IndexSummary summary;

  private SummaryBuilder(IndexSummary summary) {
    this.summary = summary;
  }

  /**
   * @throws IllegalArgumentException if records are damaged
   */
  static IndexSummary of(RocksDB entries, Function<VolumeSummary, LayerIndex> layers)
      throws RocksDBException {
    SummaryBuilder count = new SummaryBuilder(IndexSummary.ofVolumes(entries));
    IndexKeys.each(
        entries,
        IndexKeys.EXTENT,
        (key, value) ->
            count.addExtent(IndexKeys.volumeOf(key), IndexKeys.unitOf(key), value.getLong()));
    IndexKeys.each(
        entries,
        IndexKeys.FRAMES,
        (key, value) ->
            count.addFrames(
                IndexKeys.volumeOf(key), IndexKeys.slotOf(key), FramesRecord.decode(value)));
    for (VolumeSummary volume : count.summary.volumes()) {
      layers.apply(volume).inspect(entries, records -> count.addLayers(volume, records));
    }
    return count.summary;
  }

  private void addExtent(VolumeId id, long unit, long slot) {
    VolumeSummary volume = summary.volume(id);
    try {
      addUnit(volume, unit);
      addSlot(volume, volume.unitBytes(), slot);
    } catch (IllegalArgumentException e) {
      throw damaged("the extents", volume, unit, e);
    }
  }

  private void addFrames(VolumeId id, long slot, FramesRecord frames) {
    VolumeSummary volume = summary.volume(id);
    if (slot < 0 || !summary.slots(volume.unitBytes()).get(slot)) {
      throw new IllegalArgumentException(
          "the compressed slot " + slot + " of volume " + id + " has no owner");
    }
    summary.compressed(volume.unitBytes()).add(slot);
    volume.setTotals(volume.totals().plus(frames.savings()));
  }

  private void addLayers(VolumeSummary volume, LayerIndex.Records records) {
    try {
      boolean hasMainExtent = !addUnit(volume, records.unit());
      UnitLayers layers =
          UnitLayers.of(volume.grains(), hasMainExtent, records.decode(volume.grains()));
      layers.check(hasMainExtent);
      layers.ownSlots().forEach(slot -> addSlot(volume, BlockMasks.GRAIN_BYTES, slot));
      layers.layers().forEach(layer -> volume.setTotals(volume.totals().with(layer)));
    } catch (IllegalArgumentException e) {
      throw damaged("the layers", volume, records.unit(), e);
    }
  }

  /** Returns whether the unit is new. */
  private static boolean addUnit(VolumeSummary volume, long unit) {
    if (unit < 0) {
      throw new IllegalArgumentException("there is no such unit");
    }
    return volume.units().add(unit);
  }

  private void addSlot(VolumeSummary volume, int slotBytes, long slot) {
    if (slot < 0 || slot >= SlotPool.maxSlots(slotBytes)) {
      throw new IllegalArgumentException("there is no slot " + slot);
    }
    if (!summary.slots(slotBytes).add(slot)) {
      throw new IllegalArgumentException("slot " + slot + " has another owner");
    }
    volume.setTotals(volume.totals().plus(slotBytes));
  }

  private static IllegalArgumentException damaged(
      String what, VolumeSummary volume, long unit, Exception cause) {
    return new IllegalArgumentException(
        what + " of volume " + volume.id() + ", unit " + unit + ": " + cause.getMessage(), cause);
  }
}
