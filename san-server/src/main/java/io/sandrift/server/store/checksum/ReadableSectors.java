package io.sandrift.server.store.checksum;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The readable 512-byte sectors of a range. Not changed once it is handed on.
 *
 * @param bytes from index 0 to its capacity; the bytes of lost sectors are undefined
 */
public record ReadableSectors(ByteBuffer bytes, BitSet lost) {

  public static final int BYTES = BlockChecksum.SECTOR_BYTES;

  public ReadableSectors {
    if (bytes.capacity() % BYTES != 0 || lost.length() > bytes.capacity() / BYTES) {
      throw new IllegalArgumentException(
          bytes.capacity() + " bytes aren't whole sectors, or too few");
    }
  }

  public static ReadableSectors lost(int lengthBytes) {
    BitSet all = new BitSet();
    all.set(0, lengthBytes / BYTES);
    return new ReadableSectors(ByteBuffer.allocate(lengthBytes), all);
  }

  public int count() {
    return bytes.capacity() / BYTES;
  }

  /** Combines the readable sectors of two reads of the same range. */
  public ReadableSectors with(ReadableSectors other) {
    ReadableSectors both = lost(bytes.capacity());
    for (int sector = 0; sector < count(); sector++) {
      ReadableSectors source = lost.get(sector) ? other : this;
      if (source.count() == count() && !source.lost.get(sector)) {
        both.put(sector, source.bytes, sector * BYTES);
      }
    }
    return both;
  }

  public void put(int sector, ByteBuffer source, int index) {
    bytes.put(sector * BYTES, source, index, BYTES);
    lost.clear(sector);
  }
}
