package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a one-sector record that ends with its CRC32C, so that a torn or corrupt one is
 * detected.
 */
public final class ChecksummedSector {

  private static final int CONTENT_BYTES = BlockChecksum.SECTOR_BYTES - Integer.BYTES;

  private ChecksummedSector() {}

  /** To be filled, and then written. */
  public static ByteBuffer empty() {
    return ByteBuffer.allocate(BlockChecksum.SECTOR_BYTES);
  }

  /** Null if the file is empty or damaged. */
  public static @Nullable ByteBuffer read(ExtentFile file) throws IOException {
    ByteBuffer sector = empty();
    file.read(sector, 0);
    return isIntact(sector) ? sector.clear() : null;
  }

  public static boolean isIntact(ByteBuffer sector) {
    return sector.getInt(CONTENT_BYTES) == crc(sector);
  }

  /** Writes durably. */
  public static void write(ExtentFile file, ByteBuffer sector) throws IOException {
    seal(sector);
    file.write(sector, 0);
    file.sync();
  }

  /** Puts the CRC behind the content. */
  public static void seal(ByteBuffer sector) {
    sector.clear().putInt(CONTENT_BYTES, crc(sector));
  }

  private static int crc(ByteBuffer sector) {
    CRC32C crc = new CRC32C();
    crc.update(sector.slice(0, CONTENT_BYTES));
    return (int) crc.getValue();
  }
}
