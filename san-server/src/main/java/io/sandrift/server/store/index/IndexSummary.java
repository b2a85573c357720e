package io.sandrift.server.store.index;

import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The part of the index that startup needs: the volumes, their sizes, and a bit for each unit and
 * slot in use. It changes in the same {@link IndexBatch} as the records that it summarizes, so it
 * is exact after any crash. Safe for all threads.
 */
public final class IndexSummary {
  private final Map<VolumeId, VolumeSummary> volumes = new ConcurrentHashMap<>();
  private final Map<Integer, StoredBitmap> slotsBySize = new ConcurrentHashMap<>();
  private final Map<Integer, StoredBitmap> compressedBySize = new ConcurrentHashMap<>();

  /** The index's volumes, as if they were empty. */
  static IndexSummary ofVolumes(RocksDB entries) throws RocksDBException {
    IndexSummary summary = new IndexSummary();
    IndexKeys.each(
        entries,
        IndexKeys.VOLUME,
        (key, value) -> summary.add(IndexKeys.volumeOf(key), value.getInt()));
    return summary;
  }

  static IndexSummary read(RocksDB entries) throws RocksDBException {
    IndexSummary summary = ofVolumes(entries);
    IndexKeys.each(
        entries,
        IndexKeys.TOTALS,
        (key, value) ->
            summary.volume(IndexKeys.volumeOf(key)).setTotals(VolumeSummary.Totals.decode(value)));
    IndexKeys.each(
        entries,
        IndexKeys.UNITS,
        (key, value) ->
            summary
                .volume(IndexKeys.volumeOf(key))
                .units()
                .putPage(IndexKeys.pageOf(key), BitSet.valueOf(value)));
    readBitmaps(entries, IndexKeys.SLOTS, summary::slots);
    readBitmaps(entries, IndexKeys.COMPRESSED, summary::compressed);
    return summary;
  }

  private static void readBitmaps(RocksDB entries, byte kind, IntFunction<StoredBitmap> bySlotSize)
      throws RocksDBException {
    IndexKeys.each(
        entries,
        kind,
        (key, value) ->
            bySlotSize
                .apply(IndexKeys.slotBytesOf(key))
                .putPage(IndexKeys.pageOf(key), BitSet.valueOf(value)));
  }

  /** Replaces the stored summary by this one. */
  void writeTo(WriteBatch batch) throws RocksDBException {
    batch.deleteRange(new byte[] {IndexKeys.TOTALS}, new byte[] {IndexKeys.COMPRESSED + 1});
    List<StoredBitmap> bitmaps = new ArrayList<>(slotsBySize.values());
    bitmaps.addAll(compressedBySize.values());
    for (VolumeSummary volume : volumes()) {
      batch.put(IndexKeys.of(IndexKeys.TOTALS, volume.id()), volume.totals().encode());
      bitmaps.add(volume.units());
    }
    for (StoredBitmap bits : bitmaps) {
      for (long page : bits.pageNumbers()) {
        batch.put(bits.key(page), bits.page(page).toByteArray());
      }
    }
  }

  public Collection<VolumeSummary> volumes() {
    return volumes.values();
  }

  /**
   * @throws IllegalArgumentException if there is none
   */
  public VolumeSummary volume(VolumeId id) {
    VolumeSummary volume = volumes.get(id);
    if (volume == null) {
      throw new IllegalArgumentException("a record names the unknown volume " + id);
    }
    return volume;
  }

  VolumeSummary add(VolumeId id, int unitBytes) {
    VolumeSummary volume = new VolumeSummary(id, unitBytes);
    volumes.put(id, volume);
    return volume;
  }

  void remove(VolumeSummary volume) {
    volumes.remove(volume.id());
  }

  /** The slots of a size that have an owner. */
  public StoredBitmap slots(int slotBytes) {
    return slotsBySize.computeIfAbsent(
        slotBytes, size -> new StoredBitmap(IndexKeys.slots(IndexKeys.SLOTS, size)));
  }

  /** Those of them that are compressed main extents. */
  public StoredBitmap compressed(int slotBytes) {
    return compressedBySize.computeIfAbsent(
        slotBytes, size -> new StoredBitmap(IndexKeys.slots(IndexKeys.COMPRESSED, size)));
  }

  /** Whether this summary matches one built from the records. */
  boolean agreesWith(IndexSummary counted) {
    return hasSlotsOf(counted)
        && counted.hasSlotsOf(this)
        && counted.volumes().stream().allMatch(found -> volume(found.id()).covers(found));
  }

  private boolean hasSlotsOf(IndexSummary other) {
    return other.slotsBySize.keySet().stream()
        .allMatch(
            size ->
                slots(size).containsAll(other.slots(size))
                    && compressed(size).containsAll(other.compressed(size)));
  }
}
