package io.sandrift.server.store.compression;

import java.util.Arrays;
import java.util.Random;

/** Data of which LZ4 keeps about as much as is asked for. */
public final class SampleData {
  private SampleData() {}

  /** Each sector begins with so many random bytes, and ends with ones. */
  public static byte[] of(int length, int randomPerSector, Random random) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    for (int at = 0; at < length; at += 512) {
      Arrays.fill(bytes, at + randomPerSector, at + 512, (byte) 1);
    }
    return bytes;
  }
}
