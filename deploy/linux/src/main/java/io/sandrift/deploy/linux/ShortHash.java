package io.sandrift.deploy.linux;

import io.sandrift.volume.text.Hashes;

/**
 * Hashes any text to 20 hexadecimal digits, for use in the names of files, ifaces and volumes.
 * Those names are stored, so the function must never change.
 */
public final class ShortHash {

  private static final int BYTES = 10;

  private ShortHash() {}

  public static String of(String text) {
    return Hashes.hex(text, BYTES);
  }
}
