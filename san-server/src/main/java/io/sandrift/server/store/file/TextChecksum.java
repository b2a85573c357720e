package io.sandrift.server.store.file;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The checksum that the store's small text files carry. */
public final class TextChecksum {
  private TextChecksum() {}

  /** The CRC32C of the text in UTF-8, in hexadecimal without leading zeros. */
  public static String of(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(crc.getValue());
  }
}
