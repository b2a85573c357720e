package io.sandrift.server.store;

import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.Patch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;

/**
 * Reads and writes of units without layers: in place, in their homes. Callers hold the unit's lock.
 */
final class PlainIo {

  private final UnitRecords records;
  private final VolumeSlots slots;

  PlainIo(UnitRecords records) {
    this(records, records.slots());
  }

  PlainIo(UnitRecords records, VolumeSlots slots) {
    this.records = records;
    this.slots = slots;
  }

  ReadResult read(long home, int offset, ByteBuffer destination, boolean mayWait)
      throws IOException {
    int slot = home == UnitMap.NONE ? Patch.NO_SLOT : Patch.HOME;
    return slots.read(home, slot, offset, destination, mayWait);
  }

  void write(long unit, int offset, ByteBuffer source, long now)
      throws IOException, RocksDBException {
    write(unit, records.home(unit), offset, source, now);
  }

  /** For a caller that knows the unit's home, or that it has {@link UnitMap#NONE}. */
  void write(long unit, long known, int offset, ByteBuffer source, long now)
      throws IOException, RocksDBException {
    if (known != UnitMap.NONE) {
      slots.write(known, Patch.HOME, offset, source, now);
      return;
    }
    long home = slots.takeHome();
    try {
      // The data first: should they not fit on the disk, then no entry for the slot has been made.
      slots.write(home, Patch.HOME, offset, source, now);
      records.enterHome(unit, home);
    } catch (IOException | RocksDBException e) {
      slots.freeHome(home);
      throw e;
    }
  }

  void zero(long unit, int offset, int length) throws IOException, RocksDBException {
    if (length == records.unitBytes()) {
      records.erase(unit);
    } else if (records.hasHome(unit)) {
      long home = records.home(unit);
      slots.zero(home, Patch.HOME, offset, length);
      // Hosts trim in pieces of any size, and the last one frees the unit.
      if (!records.merges().isPinned(unit) && slots.homes().isBlank(home, offset + length)) {
        records.erase(unit);
      } else {
        slots.trimAround(home, offset, length);
      }
    }
  }
}
