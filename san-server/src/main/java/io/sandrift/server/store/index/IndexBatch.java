package io.sandrift.server.store.index;

import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerCodec;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * One atomic write to a store's RocksDB index. It changes the records of extents and snapshot
 * layers, and updates the {@link IndexSummary} to match. The state in memory changes only after the
 * index has accepted the batch. The {@link IndexWriter} runs one batch at a time.
 */
public final class IndexBatch implements AutoCloseable {
  private record Page(StoredBitmap bits, long number) {}

  private final IndexSummary summary;
  private final WriteBatch records = new WriteBatch();
  private final Map<Page, BitSet> pages = new HashMap<>();
  private final Map<VolumeSummary, VolumeSummary.Totals> totals = new HashMap<>();
  private final List<VolumeSummary> removed = new ArrayList<>();

  IndexBatch(IndexSummary summary) {
    this.summary = summary;
  }

  public void putExtent(VolumeSummary volume, long unit, long slot) throws RocksDBException {
    records.put(IndexKeys.extent(volume.id(), unit), IndexKeys.value(slot));
    set(volume.units(), unit, true);
    setOwned(volume, volume.unitBytes(), slot, true);
  }

  /** For a main extent that another has replaced in its unit's entry. */
  public void releaseExtent(VolumeSummary volume, long slot) {
    setOwned(volume, volume.unitBytes(), slot, false);
  }

  /** Notes that a main extent is compressed. */
  public void putFrames(VolumeSummary volume, long slot, FramesRecord frames)
      throws RocksDBException {
    records.put(IndexKeys.frames(volume.id(), slot), frames.encode());
    set(summary.compressed(volume.unitBytes()), slot, true);
    totals.put(volume, totalsOf(volume).plus(frames.savings()));
  }

  /**
   * @param frames of a main extent that goes; null if it is plain
   */
  public void deleteFrames(VolumeSummary volume, long slot, @Nullable FramesRecord frames)
      throws RocksDBException {
    if (frames != null) {
      records.delete(IndexKeys.frames(volume.id(), slot));
      set(summary.compressed(volume.unitBytes()), slot, false);
      totals.put(volume, totalsOf(volume).minus(frames.savings()));
    }
  }

  /** Slots that the layer no longer names must be {@linkplain #release released}. */
  public void putLayer(VolumeSummary volume, long unit, Layer layer) throws RocksDBException {
    records.put(IndexKeys.layer(volume.id(), unit, layer.key()), LayerCodec.encode(layer));
    set(volume.units(), unit, true);
    totals.put(volume, totalsOf(volume).with(layer));
    StoredBitmap owned = summary.slots(BlockMasks.GRAIN_BYTES);
    for (int grain = 0; grain < layer.grains(); grain++) {
      Patch patch = layer.patch(grain);
      if (patch.hasOwnSlot() && !owned.get(patch.slot())) {
        setOwned(volume, BlockMasks.GRAIN_BYTES, patch.slot(), true);
      }
    }
  }

  void deleteLayer(VolumeSummary volume, long unit, LayerKey layer) throws RocksDBException {
    records.delete(IndexKeys.layer(volume.id(), unit, layer));
  }

  /** For a slot of 64 KiB that no layer names any more. */
  void release(VolumeSummary volume, int slot) {
    setOwned(volume, BlockMasks.GRAIN_BYTES, slot, false);
  }

  /**
   * @param mainExtent the unit's, or {@link UnitMap#NONE}
   */
  public void deleteUnit(VolumeSummary volume, long unit, long mainExtent, UnitLayers layers)
      throws RocksDBException {
    for (Layer layer : layers.layers()) {
      deleteLayer(volume, unit, layer.key());
    }
    layers.ownSlots().forEach(slot -> release(volume, slot));
    if (mainExtent != UnitMap.NONE) {
      records.delete(IndexKeys.extent(volume.id(), unit));
      releaseExtent(volume, mainExtent);
    }
    set(volume.units(), unit, false);
  }

  public void deleteVolume(VolumeSummary volume, BitSet mainExtents, BitSet grains)
      throws RocksDBException {

    VolumeId id = volume.id();
    records.delete(IndexKeys.of(IndexKeys.VOLUME, id));
    records.delete(IndexKeys.of(IndexKeys.GENERATION, id));
    records.delete(IndexKeys.of(IndexKeys.SEAL, id));
    records.delete(IndexKeys.of(IndexKeys.TOTALS, id));
    if (!mainExtents.isEmpty()) {
      records.deleteRange(IndexKeys.extent(id, 0), IndexKeys.extent(id, -1L));
    }
    if (volume.totals().hasLayers()) {
      records.deleteRange(
          IndexKeys.layer(id, 0, LayerKey.BASE), IndexKeys.layer(id, -1L, LayerKey.BASE));
    }
    if (volume.totals().savings().isAny()) {
      records.deleteRange(IndexKeys.frames(id, 0), IndexKeys.frames(id, -1L));
      clear(summary.compressed(volume.unitBytes()), mainExtents);
    }
    volume.units().pageNumbers().forEach(number -> page(volume.units(), number).clear());
    clear(summary.slots(volume.unitBytes()), mainExtents);
    clear(summary.slots(BlockMasks.GRAIN_BYTES), grains);
    removed.add(volume);
  }

  void commit(IndexDatabase database) throws RocksDBException {
    for (Map.Entry<Page, BitSet> change : pages.entrySet()) {
      Page page = change.getKey();
      if (change.getValue().isEmpty()) {
        records.delete(page.bits.key(page.number));
      } else if (!change.getValue().equals(page.bits.page(page.number))) {
        records.put(page.bits.key(page.number), change.getValue().toByteArray());
      }
    }
    for (VolumeSummary volume : totals.keySet()) {
      records.put(IndexKeys.of(IndexKeys.TOTALS, volume.id()), totalsOf(volume).encode());
    }
    database.change((entries, unsynced) -> entries.write(unsynced, records));
    totals.forEach(VolumeSummary::setTotals);
    pages.forEach((page, bits) -> page.bits.putPage(page.number, bits));
    removed.forEach(summary::remove);
  }

  @Override
  public void close() {
    records.close();
  }

  private void setOwned(VolumeSummary volume, int slotBytes, long slot, boolean isOwned) {
    if (set(summary.slots(slotBytes), slot, isOwned)) {
      totals.put(volume, totalsOf(volume).plus(isOwned ? slotBytes : -slotBytes));
    }
  }

  /** Returns whether the bit has changed. */
  private boolean set(StoredBitmap bits, long bit, boolean value) {
    BitSet page = page(bits, bit / StoredBitmap.PAGE_BITS);
    int within = (int) (bit % StoredBitmap.PAGE_BITS);
    boolean before = page.get(within);
    page.set(within, value);
    return before != value;
  }

  private void clear(StoredBitmap bits, BitSet which) {
    for (int bit = which.nextSetBit(0); bit >= 0; ) {
      int number = bit / StoredBitmap.PAGE_BITS;
      int end = (number + 1) * StoredBitmap.PAGE_BITS;
      page(bits, number).andNot(which.get(end - StoredBitmap.PAGE_BITS, end));
      bit = which.nextSetBit(end);
    }
  }

  /** This batch's copy. */
  private BitSet page(StoredBitmap bits, long number) {
    return pages.computeIfAbsent(
        new Page(bits, number), page -> bits.page(number).get(0, StoredBitmap.PAGE_BITS));
  }

  private VolumeSummary.Totals totalsOf(VolumeSummary volume) {
    return totals.getOrDefault(volume, volume.totals());
  }
}
