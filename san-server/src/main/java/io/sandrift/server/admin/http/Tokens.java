package io.sandrift.server.admin.http;

import io.sandrift.volume.text.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * Generates, hashes and compares the admin API's bearer tokens. A token has 256 random bits, so a
 * plain hash protects it; a slow password hash would only cost time.
 */
public final class Tokens {

  /** Marks a token as ours, so that scanners of leaked secrets can find it. */
  static final String PREFIX = "sdt_";

  /** The prefix of a host's credential: a token for one volume, or the secret of its attachment. */
  public static final String HOST_PREFIX = "sdh_";

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int BYTES = 32;

  private Tokens() {}

  public static String make() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  public static String hash(String token) {
    return Hashes.hex(token, 32);
  }

  /** Compares in constant time. */
  public static boolean same(String hash, String other) {
    return MessageDigest.isEqual(
        hash.getBytes(StandardCharsets.US_ASCII), other.getBytes(StandardCharsets.US_ASCII));
  }
}
