package io.sandrift.server.store.unit;

import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Finds and repairs the blocks of one stripe unit that are damaged, or unverified (not yet
 * confirmed against their checksums after a power cut).
 *
 * <p>It addresses a block by view (the volume or snapshot that reads it), and not by the
 * copy-on-write layer that holds it. Each store merges layers at its own pace, but a view reads the
 * same data in all stores. Used by one thread, which holds the stripe unit's lock.
 */
public final class UnitDamage {

  private record Place(int slot, int offset) {}

  private final UnitRecords records;
  private final VolumeSlots slots;
  private final long unit;
  private final long mainExtent;

  public UnitDamage(UnitRecords records, long unit) {
    records.locks().assertHeld(unit);
    this.records = records;
    this.slots = records.slots();
    this.unit = unit;
    this.mainExtent = records.mainExtent(unit);
  }

  /** The damaged blocks. Reads no data. */
  public List<DamagedRange> ranges(Map<Long, View> views) throws RocksDBException {
    return ranges(
        views, place -> slots.isDamaged(mainExtent, place.slot, place.offset, BlockMasks.BYTES));
  }

  /**
   * The blocks that remain unverified, after those of sealed snapshots have been marked as damaged.
   */
  public List<DamagedRange> unverifiedRanges(Map<Long, View> views)
      throws IOException, RocksDBException {
    UnitLayers layers = records.layers(unit);
    for (View view : views.values()) {
      markSealedAsDamaged(ResolvedUnit.of(layers, view), 0, records.unitBytes());
    }
    return ranges(views, place -> slots.isUnverified(mainExtent, place.slot, place.offset));
  }

  private void markSealedAsDamaged(ResolvedUnit map, int offset, int length)
      throws IOException, RocksDBException {
    for (int at = offset - offset % BlockMasks.BYTES;
        at < offset + length;
        at += BlockMasks.BYTES) {
      records.markDamagedIfSealed(mainExtent, map, at);
    }
  }

  /**
   * Resolves a range's unverified blocks without another copy: those of sealed snapshots are
   * damaged, and the others are accepted.
   */
  void resolveUnverifiedLocally(View view, int offset, int length)
      throws IOException, RocksDBException {
    ResolvedUnit map = records.resolve(unit, view, false);
    markSealedAsDamaged(map, offset, length);
    ByteBuffer block = ByteBuffer.allocate(BlockMasks.BYTES);
    for (int at = offset - offset % BlockMasks.BYTES;
        at < offset + length;
        at += BlockMasks.BYTES) {
      if (map.slotAt(at) != Patch.NO_SLOT) {
        // Only a read finds that a block has lost its checksum.
        slots.salvage(mainExtent, map.slotAt(at), at, block.clear());
        slots.acceptUnverified(mainExtent, map.slotAt(at), at, BlockMasks.BYTES);
      }
    }
  }

  /** Accepts all unverified blocks in the unit's slots, also those that no view shows. */
  public void acceptAllUnverified() throws IOException, RocksDBException {
    if (mainExtent != UnitMap.NONE) {
      slots.acceptUnverified(mainExtent, Patch.MAIN, 0, records.unitBytes());
    }
    for (int slot : records.layers(unit).ownSlots().toArray()) {
      slots.acceptUnverified(mainExtent, slot, 0, BlockMasks.GRAIN_BYTES);
    }
  }

  private List<DamagedRange> ranges(Map<Long, View> views, Predicate<Place> isWanted)
      throws RocksDBException {
    UnitLayers layers = records.layers(unit);
    Map<Place, List<Long>> readers =
        new TreeMap<>(Comparator.comparingInt(Place::slot).thenComparingInt(Place::offset));
    new TreeMap<>(views)
        .forEach(
            (number, view) -> {
              ResolvedUnit map = ResolvedUnit.of(layers, view);
              for (int at = 0; at < records.unitBytes(); at += BlockMasks.BYTES) {
                if (isWanted.test(new Place(map.slotAt(at), at))) {
                  readers
                      .computeIfAbsent(new Place(map.slotAt(at), at), first -> new ArrayList<>())
                      .add(number);
                }
              }
            });
    List<DamagedRange> ranges = new ArrayList<>();
    readers.forEach(
        (place, numbers) -> {
          boolean extendsRange =
              numbers.equals(readers.get(new Place(place.slot, place.offset - BlockMasks.BYTES)));
          int start = extendsRange ? ranges.remove(ranges.size() - 1).offset() : place.offset;
          ranges.add(
              new DamagedRange(unit, start, place.offset + BlockMasks.BYTES - start, numbers));
        });
    return ranges;
  }

  /**
   * @param into all lost so far
   */
  public void salvage(@Nullable View view, int offset, ReadableSectors into)
      throws IOException, RocksDBException {
    if (view == null) {
      return;
    }
    ResolvedUnit map = records.resolve(unit, view, false);
    markSealedAsDamaged(map, offset, into.bytes().capacity());
    ByteBuffer block = ByteBuffer.allocate(BlockMasks.BYTES);
    int lost = 0;
    long sum = BlockChecksum.NONE;
    for (int sector = 0; sector < into.count(); sector++) {
      int at = offset + sector * ReadableSectors.BYTES;
      int within = at % BlockMasks.BYTES;
      if (sector == 0 || within == 0) {
        boolean isUnreadable = false;
        try {
          long[] flaws = slots.salvage(mainExtent, map.slotAt(at), at - within, block.clear());
          sum = flaws == null ? BlockChecksum.NONE : flaws[0];
          lost = BlockChecksum.lostSectors(sum, BlockChecksum.crc(block, 0));
        } catch (IOException e) {
          isUnreadable = true;
          Zeros.fill(block.clear());
          sum = checksumOfUnreadable(map.slotAt(at), at - within);
          lost = BlockChecksum.ALL_SECTORS; // a disk replaces a bad sector when it is written
        }
        if ((lost != 0 || BlockChecksum.isUnverified(sum))
            && within == 0
            && at + BlockMasks.BYTES <= offset + into.bytes().capacity()) {
          into.flaws()
              .put(
                  sector,
                  new ReadableSectors.Flaw(
                      sum, view.isWritable() && map.isFrozenAt(at), isUnreadable));
        }
      }
      into.bytes().put(sector * ReadableSectors.BYTES, block, within, ReadableSectors.BYTES);
      into.lost().set(sector, (lost & (1 << (within / ReadableSectors.BYTES))) != 0);
      into.doubted().set(sector, lost == 0 && BlockChecksum.isUnverified(sum));
    }
  }

  private long checksumOfUnreadable(int slot, int offset) {
    try {
      return slots.checksum(mainExtent, slot, offset);
    } catch (IOException e) {
      return BlockChecksum.NONE;
    }
  }

  private static boolean isWithheld(ReadableSectors sectors, int first) {
    ReadableSectors.Flaw flaw = sectors.flaws().get(first);
    return flaw != null && BlockChecksum.isWithheld(flaw.sum());
  }

  public void repair(@Nullable View view, int offset, ReadableSectors good)
      throws IOException, RocksDBException {
    records.locks().assertExclusive(unit);
    if (view == null) {
      return;
    }
    ReadableSectors here = ReadableSectors.lost(good.bytes().capacity());
    salvage(view, offset, here);
    BitSet wanted = here.lost();
    BitSet useless = good.flawed();
    wanted.andNot(useless);
    ResolvedUnit map = records.resolve(unit, view, false);
    for (int first : here.flaws().keySet()) {
      if (here.doubted().get(first)
          && useless.get(first, first + BlockMasks.BYTES / ReadableSectors.BYTES).isEmpty()) {
        int at = offset + first * ReadableSectors.BYTES;
        if (here.block(first).equals(good.block(first))) {
          slots.acceptUnverified(mainExtent, map.slotAt(at), at, BlockMasks.BYTES);
        } else {
          records.merges().cancel(unit);
          slots.replaceUnverified(mainExtent, map.slotAt(at), at, good.block(first));
        }
      } else if (here.doubted().get(first) && isWithheld(good, first) && !isWithheld(here, first)) {
        int at = offset + first * ReadableSectors.BYTES;
        long sum = BlockChecksum.withheld(Objects.requireNonNull(here.flaws().get(first)).sum());
        slots.markUnverified(mainExtent, map.slotAt(at), at, sum);
      }
    }
    for (int sector = wanted.nextSetBit(0); sector >= 0; ) {
      int at = offset + sector * ReadableSectors.BYTES;
      int end = offset + wanted.nextClearBit(sector) * ReadableSectors.BYTES;
      int length = map.endOfSlot(at, end) - at;
      records.merges().cancel(unit); // they may have copied the damage
      slots.write(
          mainExtent,
          map.slotAt(at),
          at,
          good.bytes().slice(at - offset, length),
          System.nanoTime());
      sector = wanted.nextSetBit(sector + length / ReadableSectors.BYTES);
    }
  }
}
