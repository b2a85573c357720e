package io.sandrift.volume.backup.format;

import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Generates and parses the encryption key of a backup target: 32 random bytes, written as 64
 * hexadecimal digits.
 */
public final class BackupKey {

  private static final int BYTES = 32;

  private BackupKey() {}

  public static String generate() {
    byte[] key = new byte[BYTES];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  /**
   * @return null for the empty text, which means no encryption
   * @throws IllegalArgumentException if the text is no key
   */
  static byte @Nullable [] parse(String text) {
    if (text.isEmpty()) {
      return null;
    }
    if (!text.matches("[0-9a-fA-F]{" + 2 * BYTES + "}")) {
      throw new IllegalArgumentException(
          "a key is 64 hexadecimal digits, such as 'openssl rand -hex 32' prints");
    }
    return HexFormat.of().parseHex(text);
  }
}
