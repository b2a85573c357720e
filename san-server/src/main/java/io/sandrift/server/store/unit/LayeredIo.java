package io.sandrift.server.store.unit;

import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;

/**
 * Reads and writes a stripe unit that has copy-on-write layers because of snapshots. It locates
 * each block with the {@link ResolvedUnit}, the block map of the volume or snapshot that the
 * request addresses. Callers hold the stripe unit's lock.
 */
final class LayeredIo {

  private final UnitRecords records;
  private final VolumeSlots slots;

  LayeredIo(UnitRecords records, VolumeSlots slots) {
    this.slots = slots;
    this.records = records;
  }

  /** One read for each run of blocks in the same slot. */
  ReadResult read(
      long unit,
      long mainExtent,
      ResolvedUnit map,
      int offset,
      ByteBuffer destination,
      boolean mayWait)
      throws IOException {
    records.locks().assertHeld(unit);
    int end = offset + destination.remaining();
    ReadResult all = ReadResult.ZEROS;
    for (int at = offset; at < end && all != ReadResult.WOULD_WAIT; ) {
      int slot = map.slotAt(at);
      int to = map.endOfSlot(at, end);

      ByteBuffer part = take(destination, to - at);
      ReadResult run = slots.read(mainExtent, slot, at, part, mayWait);
      all = run == ReadResult.ZEROS ? all : run;
      at = to;
    }
    return all;
  }

  /**
   * Has the disk fetch all runs at once, so that it can sort them. The main extent is fetched in
   * one access, with the blocks that newer layers hide.
   */
  void prefetch(long mainExtent, ResolvedUnit map, int offset, int end) throws IOException {
    if (map.endOfSlot(offset, end) == end) {
      return;
    }
    int mainFrom = end;
    int mainTo = offset;
    for (int at = offset; at < end; ) {
      int to = map.endOfSlot(at, end);
      if (map.slotAt(at) == Patch.MAIN) {
        mainFrom = Math.min(mainFrom, at);
        mainTo = to;
      } else {
        slots.prefetch(mainExtent, map.slotAt(at), new BlockMasks.Run(at, to - at));
      }
      at = to;
    }
    if (mainFrom < mainTo) {
      slots.prefetch(mainExtent, Patch.MAIN, new BlockMasks.Run(mainFrom, mainTo - mainFrom));
    }
  }

  void write(long unit, long mainExtent, ResolvedUnit map, int offset, ByteBuffer source, long now)
      throws IOException, RocksDBException {
    records.locks().assertExclusive(unit);
    int end = offset + source.remaining();
    try (UnitEdit edit = new UnitEdit(records, slots, unit, mainExtent, map.open())) {
      for (int at = offset; at < end; ) {
        int to = endOfRun(map, at, end);
        writeRun(mainExtent, map, edit, at, take(source, to - at), now);
        at = to;
      }
      edit.commit(map);
    } finally {
      records.merges().follow(unit, mainExtent, offset, end - offset);
    }
  }

  void zero(long unit, View view, int offset, int length) throws IOException, RocksDBException {
    records.locks().assertExclusive(unit);
    ResolvedUnit map = records.resolve(unit, view, true);
    long mainExtent = records.mainExtent(unit);
    int end = offset + length;
    // Write the edge blocks first: they may need the slot that the other blocks would
    // leave empty.
    int first = Math.min(end, BlockMasks.next(offset + BlockMasks.BYTES - 1) - BlockMasks.BYTES);
    int last = Math.max(first, end - end % BlockMasks.BYTES);
    try (UnitEdit edit = new UnitEdit(records, slots, unit, mainExtent, map.open())) {
      zeroPart(mainExtent, map, edit, offset, first);
      zeroPart(mainExtent, map, edit, last, end);
      for (int at = first; at < last; ) {
        int to = endOfRun(map, at, last);
        edit.zero(target(map, at), BlockMasks.grainOf(at), blocksWithData(map, at, to));
        at = to;
      }
      edit.commit(map);
    } finally {
      records.merges().follow(unit, mainExtent, offset, length);
    }
    if (length == records.unitBytes()
        && map.hasData()
        && !records.merges().isPinned(unit)
        && !records.layers(unit).hasData()) {
      records.erase(unit);
    }
  }

  private void zeroPart(long mainExtent, ResolvedUnit map, UnitEdit edit, int from, int to)
      throws IOException, RocksDBException {
    if (from < to && map.slotAt(from) != Patch.NO_SLOT) {
      writeRun(mainExtent, map, edit, from, Zeros.buffer(to - from), System.nanoTime());
    }
  }

  private static int blocksWithData(ResolvedUnit map, int from, int to) {
    int blocks = 0;
    for (int at = from; at < to; at += BlockMasks.BYTES) {
      blocks |= map.slotAt(at) == Patch.NO_SLOT ? 0 : BlockMasks.at(at);
    }
    return blocks;
  }

  /** A run is a part of one block, or whole blocks of one grain that go to the same layer. */
  private static int endOfRun(ResolvedUnit map, int at, int end) {
    int to = Math.min(end, BlockMasks.next(at));
    while (at % BlockMasks.BYTES == 0
        && to + BlockMasks.BYTES <= end
        && to % BlockMasks.GRAIN_BYTES != 0
        && map.targetAt(to) == map.targetAt(at)) {
      to += BlockMasks.BYTES;
    }
    return to;
  }

  private void writeRun(
      long mainExtent, ResolvedUnit map, UnitEdit edit, int at, ByteBuffer source, long now)
      throws IOException, RocksDBException {
    LayerKey key = target(map, at);
    if (source.remaining() >= BlockMasks.BYTES
        || (edit.patch(key, BlockMasks.grainOf(at)).held() & BlockMasks.at(at)) != 0) {
      edit.write(key, at, source, now);
      return;
    }
    int start = at - at % BlockMasks.BYTES;
    ByteBuffer block = ByteBuffer.allocate(BlockMasks.BYTES);
    records.markDamagedIfSealed(mainExtent, map, start);
    long[] damaged = slots.salvage(mainExtent, map.slotAt(start), start, block);
    if (damaged != null) {
      // The sectors that aren't written stay lost in the new layer.
      edit.write(key, start, block.clear(), damaged, now);
      edit.write(key, at, source, now);
      return;
    }
    edit.write(key, start, block.position(at - start).put(source).clear(), now);
  }

  /** Whether a write would put a block into the main extent. */
  static boolean writesMainExtent(ResolvedUnit map, int offset, int length) {
    for (int at = offset; at < offset + length; at = BlockMasks.next(at)) {
      for (Layer layer : map.open()) {
        if (layer.key().equals(target(map, at))
            && layer.patch(BlockMasks.grainOf(at)).isMainExtent()) {
          return true;
        }
      }
    }
    return false;
  }

  private static LayerKey target(ResolvedUnit map, int offset) {
    return new LayerKey(map.view().branch(), map.targetAt(offset));
  }

  /** Returns the buffer's next bytes, and advances past them. */
  private static ByteBuffer take(ByteBuffer buffer, int length) {
    ByteBuffer part = buffer.slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    return part;
  }
}
