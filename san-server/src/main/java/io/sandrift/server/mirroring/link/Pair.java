package io.sandrift.server.mirroring.link;

import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.text.Hashes;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * This site's record of another cluster.
 *
 * @param name the other site's
 * @param localName what the other site calls this one
 * @param incomingHash the hash of the secret that the other site sends
 * @param sealedSecret the secret that this site sends, encrypted
 * @param failure why the other site couldn't be reached last time; empty if it could
 * @param refusal why one of its mirrors can't have a standby here; empty if all can
 */
public record Pair(
    String name,
    String localName,
    Endpoint endpoint,
    String incomingHash,
    String sealedSecret,
    Limits limits,
    String failure,
    String refusal) {

  /** Tells the link's secrets from the tokens of users and hosts. */
  public static final String SECRET_PREFIX = "sdm_";

  private static final Pattern SECRET = Pattern.compile(SECRET_PREFIX + "[0-9a-f]{64}");
  private static final SecureRandom RANDOM = new SecureRandom();

  /**
   * What this site does for the other at most; 0 stands for no limit.
   *
   * @param quotaBytes the total size of its standby volumes
   * @param bytesPerSecond what is fetched from it
   */
  public record Limits(long quotaBytes, long bytesPerSecond) {

    public static final Limits NONE = new Limits(0, 0);

    private static final long MIN_BYTES_PER_SECOND = 64 << 10;

    public Limits {
      if (bytesPerSecond != 0 && bytesPerSecond < MIN_BYTES_PER_SECOND) {
        throw MirrorException.invalid(
            "the rate can't be %d bytes a second; choose 64KiB/s or more, or none", bytesPerSecond);
      }
    }
  }

  static String newSecret() {
    byte[] secret = new byte[32];
    RANDOM.nextBytes(secret);
    return SECRET_PREFIX + HexFormat.of().formatHex(secret);
  }

  static void requireSecret(String secret) {
    if (!SECRET.matcher(secret).matches()) {
      throw new IllegalArgumentException("a secret has the wrong form");
    }
  }

  static String hash(String secret) {
    return Hashes.hex(secret, 32);
  }

  Pair with(Limits newLimits, String newFailure, String newRefusal) {
    return new Pair(
        name, localName, endpoint, incomingHash, sealedSecret, newLimits, newFailure, newRefusal);
  }
}
