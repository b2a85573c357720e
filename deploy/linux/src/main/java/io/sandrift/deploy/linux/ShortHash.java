package io.sandrift.deploy.linux;

import io.sandrift.volume.text.Hashes;

/** Stands for any text in the names of files, ifaces and volumes, so it must never change. */
public final class ShortHash {

  private static final int BYTES = 10;

  private ShortHash() {}

  public static String of(String text) {
    return Hashes.hex(text, BYTES);
  }
}
