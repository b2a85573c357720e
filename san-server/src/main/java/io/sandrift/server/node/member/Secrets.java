package io.sandrift.server.node.member;

import io.sandrift.volume.text.Hashes;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates random secrets and computes SHA-256 hashes, both as hexadecimal text. */
public final class Secrets {

  private static final SecureRandom RANDOM = new SecureRandom();

  private Secrets() {}

  public static String random(int bytes) {
    byte[] secret = new byte[bytes];
    RANDOM.nextBytes(secret);
    return HexFormat.of().formatHex(secret);
  }

  static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(Hashes.sha256().digest(bytes));
  }
}
