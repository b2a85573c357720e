package io.sandrift.deploy.images.export;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Computes a CRC32C that continues from any given value. The export reader needs this to resume
 * checking after damaged bytes.
 */
final class RunningChecksum {

  /** Castagnoli's polynomial, reflected. */
  private static final int POLYNOMIAL = 0x82f63b78;

  private RunningChecksum() {}

  /**
   * Returns the checksum of the bytes that gave {@code sum}, followed by these bytes. The checksum
   * of no bytes is 0.
   */
  static int extend(int sum, byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytesThatGive(sum));
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Java's CRC can't be set. Running its register backwards finds four bytes that set it. */
  private static byte[] bytesThatGive(int sum) {
    int register = ~sum;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      register = register < 0 ? ((register ^ POLYNOMIAL) << 1) | 1 : register << 1;
    }
    return ByteBuffer.allocate(Integer.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(~register)
        .array();
  }
}
