package io.sandrift.acceptance;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Accesses the resync bitmap file in a server's data directory. The file has a header page with the
 * format, followed by words of resync marks.
 */
public final class ResyncBitmapFile {

  private static final String FILE = "store/ledger/pieces";
  private static final String ROWS = "store/ledger/regions";
  private static final int ROW_BYTES = 64;
  private static final int EXACT_FLAG = 32;
  private static final int PAGE = 4096;
  private static final long UNUSED = -1;

  private ResyncBitmapFile() {}

  /**
   * Leaves whole pages without a mark, as if none had reached the disk, unless the ledger syncs
   * them.
   */
  public static void wipe(Path data) throws IOException {
    ByteBuffer words = ByteBuffer.wrap(Files.readAllBytes(data.resolve(FILE)));
    byte[] first = Files.readAllBytes(data.resolve(ROWS + ".a"));
    byte[] second = Files.readAllBytes(data.resolve(ROWS + ".b"));
    for (int at = PAGE; at < words.limit(); at += Long.BYTES) {
      if (words.getLong(at) != UNUSED
          && !isExact(first, at / PAGE)
          && !isExact(second, at / PAGE)) {
        // The check value of an empty word is its page's number.
        words.putInt(at, at / PAGE).putInt(at + Integer.BYTES, 0);
      }
    }
    Files.write(data.resolve(FILE), words.array());
  }

  private static boolean isExact(byte[] rows, int page) {
    int flag = page * ROW_BYTES + EXACT_FLAG;
    return flag < rows.length && rows[flag] == 1;
  }
}
