package io.sandrift.volume.backup.format;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Warms up the JIT compiler for AES-GCM, once in each process. Java uses the processor's AES
 * instructions only in code that was called many thousand times, which takes gigabytes with one
 * call for each piece. This costs about half a second, and makes the cipher some twenty times
 * faster.
 */
final class CipherWarmUp {

  private static final int ROUNDS = 100_000;
  private static final int SHORT_BYTES = 128;

  /** Long inputs take other branches, which the compiler must have seen. */
  private static final int LONG_BYTES = 100_001;

  static {
    try {
      exercise();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has AES-GCM", e);
    }
  }

  private CipherWarmUp() {}

  /** The first call initialises the class, and other threads wait for that. */
  static void ensureDone() {}

  private static void exercise() throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
    byte[] plain = new byte[LONG_BYTES];
    byte[] sealed = new byte[LONG_BYTES + 16];
    for (int round = 0; round < ROUNDS; round++) {
      GCMParameterSpec nonce =
          new GCMParameterSpec(128, ByteBuffer.allocate(12).putInt(round).array());
      cipher.init(Cipher.ENCRYPT_MODE, key, nonce);
      int length;
      if (round < 30_000 && round % 4000 == 2000) {
        length = cipher.doFinal(plain, 0, LONG_BYTES, sealed, 0);
      } else {
        length = cipher.update(plain, 0, SHORT_BYTES / 2, sealed, 0);
        length += cipher.doFinal(plain, 0, SHORT_BYTES / 2, sealed, length);
      }
      cipher.init(Cipher.DECRYPT_MODE, key, nonce);
      cipher.doFinal(sealed, 0, length);
    }
  }
}
