package io.sandrift.iscsi.text;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * The credentials with which one side proves its identity.
 *
 * @param name the CHAP_N to send, 1 to 255 bytes; need not be the iSCSI name
 * @param secret known only to this side and the verifier
 */
public record ChapCredentials(String name, ChapSecret secret) {

  private static final int FINGERPRINT_BYTES = 8;

  public ChapCredentials {
    if (name.isEmpty() || name.length() > TextPairs.MAX_VALUE_BYTES || name.indexOf('\0') >= 0) {
      throw new IllegalArgumentException(
          "a CHAP name has 1 to 255 bytes and no NUL, not \""
              + MalformedTextException.shortened(name)
              + "\"");
    }
  }

  /**
   * A keyed digest with which two holders of the key can compare their credentials.
   *
   * @param key secret, or else the result allows guessing a weak secret
   */
  public String fingerprint(byte[] key) {
    MessageDigest digest = ChapAlgorithm.SHA_256.newDigest();
    digest.update(key);
    digest.update((name + '\0').getBytes(StandardCharsets.UTF_8));
    secret.feed(digest);
    return HexFormat.of().formatHex(digest.digest(), 0, FINGERPRINT_BYTES);
  }
}
