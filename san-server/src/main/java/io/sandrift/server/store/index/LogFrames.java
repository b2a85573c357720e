package io.sandrift.server.store.index;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Scans a RocksDB write-ahead log for a corrupt record type that would make RocksDB read the log
 * forever: a type of a recycled log. Sandrift never recycles logs, so such a type is always damage.
 *
 * <p>A log consists of 32 KiB blocks, and a block of records: checksum (4), length (2), type (1),
 * content. An incomplete record ends its block, both here and in RocksDB.
 */
final class LogFrames {

  private static final int BLOCK_BYTES = 32 * 1024;
  private static final int HEADER_BYTES = 7;
  private static final Set<Integer> TYPES_OF_REUSED_LOGS = Set.of(5, 6, 7, 8, 11, 131);

  private LogFrames() {}

  /** Where the first such record is, or -1 if there is none. */
  static long findRecycledType(Path log) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      long start = 0;
      for (byte[] block = in.readNBytes(BLOCK_BYTES);
          block.length > 0;
          block = in.readNBytes(BLOCK_BYTES)) {
        int found = findIn(block);
        if (found >= 0) {
          return start + found;
        }
        start += block.length;
      }
      return -1;
    }
  }

  private static int findIn(byte[] block) {
    ByteBuffer fields = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
    int at = 0;
    while (block.length - at >= HEADER_BYTES) {
      int length = fields.getShort(at + 4) & 0xffff;
      int type = block[at + 6] & 0xff;
      if (TYPES_OF_REUSED_LOGS.contains(type)) {
        return at;
      }
      int end = at + HEADER_BYTES + length;
      if (end > block.length || fields.getInt(at) != checksum(block, at + 6, end)) {
        return -1;
      }
      at = end;
    }
    return -1;
  }

  /** Rotated and offset, as RocksDB stores it. */
  private static int checksum(byte[] block, int from, int to) {
    CRC32C checksum = new CRC32C();
    checksum.update(block, from, to - from);
    return Integer.rotateRight((int) checksum.getValue(), 15) + 0xa282ead8;
  }
}
