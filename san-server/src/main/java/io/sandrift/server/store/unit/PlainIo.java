package io.sandrift.server.store.unit;

import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.Patch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;

/**
 * Reads and writes stripe units that have no snapshot layers, in place in their main extents (the
 * area of a data file that is allocated to each). Callers hold the stripe unit's lock.
 */
public final class PlainIo {

  private final UnitRecords records;
  private final VolumeSlots slots;

  public PlainIo(UnitRecords records) {
    this(records, records.slots());
  }

  PlainIo(UnitRecords records, VolumeSlots slots) {
    this.records = records;
    this.slots = slots;
  }

  ReadResult read(long unit, long mainExtent, int offset, ByteBuffer destination, boolean mayWait)
      throws IOException {
    records.locks().assertHeld(unit);
    int slot = mainExtent == UnitMap.NONE ? Patch.NO_SLOT : Patch.MAIN;
    return slots.read(mainExtent, slot, offset, destination, mayWait);
  }

  public void write(long unit, int offset, ByteBuffer source, long now)
      throws IOException, RocksDBException {
    write(unit, records.mainExtent(unit), offset, source, now);
  }

  /** For a caller that knows the unit's main extent, or that it has {@link UnitMap#NONE}. */
  void write(long unit, long known, int offset, ByteBuffer source, long now)
      throws IOException, RocksDBException {
    records.locks().assertExclusive(unit);
    if (known != UnitMap.NONE) {
      slots.write(known, Patch.MAIN, offset, source, now);
      return;
    }
    long mainExtent = slots.takeMainExtent();
    try {
      // The data first: should they not fit on the disk, then no entry for the slot has been made.
      slots.write(mainExtent, Patch.MAIN, offset, source, now);
      records.addMainExtent(unit, mainExtent);
    } catch (IOException | RocksDBException e) {
      slots.freeMainExtent(mainExtent);
      throw e;
    }
  }

  void zero(long unit, int offset, int length) throws IOException, RocksDBException {
    records.locks().assertExclusive(unit);
    if (length == records.unitBytes()) {
      records.erase(unit);
    } else if (records.hasMainExtent(unit)
        && slots.needsZeroing(records.mainExtent(unit), Patch.MAIN, offset, length)) {
      long mainExtent = records.mainExtent(unit);
      slots.zero(mainExtent, Patch.MAIN, offset, length);
      // Hosts trim ranges of any size, and the last one frees the unit.
      if (!records.merges().isPinned(unit)
          && slots.mainExtents().isBlank(mainExtent, offset + length)) {
        records.erase(unit);
      } else {
        slots.trimAround(mainExtent, offset, length);
      }
    }
  }
}
