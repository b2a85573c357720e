package io.sandrift.server.iscsi.access;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies temporary iSCSI credentials (passes) with which an administrator's command
 * copies a volume that its access list would deny. The list doesn't change, and no other initiator
 * gains access.
 *
 * <p>A pass is an initiator name and a CHAP user with its secret. Both are derived from the
 * cluster's secret, the volume and the hour. So every server can verify a pass without storing it,
 * and each pass expires by itself, even if the command was killed. The name also has a fingerprint
 * of the admin token that has asked for the pass, so that the pass ends with it. Safe for all
 * threads.
 */
final class CopyPasses {

  private static final String PURPOSE = "sandrift: passes for copying volumes, 1";
  private static final String PREFIX = VolumeName.TARGET_PREFIX + "copy.";
  private static final Pattern NAME =
      Pattern.compile(Pattern.quote(PREFIX) + "([0-9a-f]{16})\\.([0-9a-f]{32})");

  /** A pass is good for the rest of the hour in which it is given, and the next one. */
  private static final Duration PERIOD = Duration.ofHours(1);

  /**
   * All passes use this user, so a command that logs in with a renewed secret reinstates its own
   * session.
   */
  private static final String USER = "copy";

  /**
   * A name's 16 digits begin with this, and continue with the issuer's fingerprint and a nonce. In
   * the names of release 0.8 they are all random.
   */
  private static final String HAS_ISSUER = "1553";

  /** The fingerprint of an issuer that can't end. */
  private static final String PERMANENT = "000000";

  private static final int NONCE_BYTES = 3;
  private static final int MARK_BYTES = 16;

  private final SecureRandom random = new SecureRandom();
  private final byte[] key;
  private final InstantSource clock;

  /**
   * @param clusterSecret the secret that all servers share
   */
  CopyPasses(byte[] clusterSecret, InstantSource clock) {
    this.key = Hashes.hmac(clusterSecret, PURPOSE);
    this.clock = clock;
  }

  /** Returns passes whose key also depends on a {@link PassSalt}. */
  CopyPasses salted(byte[] salt) {
    return new CopyPasses(Hashes.hmac(key, "salt " + HexFormat.of().formatHex(salt)), clock);
  }

  /**
   * A pass for a volume under a new name.
   *
   * @param issuer the hash of the token with which the pass ends; null for none
   */
  CopyPass begin(VolumeId volume, @Nullable String issuer) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    String drawn = HAS_ISSUER + fingerprint(issuer) + HexFormat.of().formatHex(nonce);
    return pass(volume, PREFIX + drawn + "." + mark(volume, drawn));
  }

  /**
   * Renews a pass for a command that is still copying: the same name with a new secret.
   *
   * @throws IllegalArgumentException if the name doesn't belong to this issuer's pass for this
   *     volume
   */
  CopyPass renew(VolumeId volume, String initiator, @Nullable String issuer) {
    if (!isFor(volume, initiator)
        || issuerOf(initiator).filter(its -> !its.equals(fingerprint(issuer))).isPresent()) {
      throw new IllegalArgumentException(
          "the initiator's name is of no pass of yours for this volume; ask for one without a name");
    }
    return pass(volume, initiator);
  }

  /** Whether the name belongs to a pass for this volume. The initiator must still authenticate. */
  boolean isFor(VolumeId volume, String initiator) {
    Matcher name = NAME.matcher(initiator);
    return name.matches()
        && MessageDigest.isEqual(
            mark(volume, name.group(1)).getBytes(StandardCharsets.US_ASCII),
            name.group(2).getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Whether the name is that of a pass whose issuer has ended.
   *
   * @param issuers the hashes of the tokens that work now
   */
  static boolean isRevoked(String initiator, Supplier<Set<String>> issuers) {
    return issuerOf(initiator)
        .filter(its -> !its.equals(PERMANENT))
        .filter(its -> issuers.get().stream().map(CopyPasses::fingerprint).noneMatch(its::equals))
        .isPresent();
  }

  private static Optional<String> issuerOf(String initiator) {
    int start = PREFIX.length() + HAS_ISSUER.length();
    return NAME.matcher(initiator).matches() && initiator.startsWith(PREFIX + HAS_ISSUER)
        ? Optional.of(initiator.substring(start, start + PERMANENT.length()))
        : Optional.empty();
  }

  private static String fingerprint(@Nullable String issuer) {
    return issuer == null ? PERMANENT : issuer.substring(0, PERMANENT.length());
  }

  /** The authentication currently required of the pass's holder. */
  Authentication authentication(VolumeId volume, String initiator) {
    long period = period(clock.instant());
    return new Authentication.Chap(
        List.of(credentials(volume, initiator, period), credentials(volume, initiator, period + 1)),
        null);
  }

  private CopyPass pass(VolumeId volume, String initiator) {
    long last = period(clock.instant()) + 1;
    return new CopyPass(
        initiator,
        USER,
        secret(volume, initiator, last),
        Instant.ofEpochSecond((last + 1) * PERIOD.toSeconds()));
  }

  private ChapCredentials credentials(VolumeId volume, String initiator, long period) {
    return new ChapCredentials(USER, ChapSecret.of(secret(volume, initiator, period)));
  }

  private String secret(VolumeId volume, String initiator, long period) {
    return HexFormat.of()
        .formatHex(Hashes.hmac(key, "secret " + volume + " " + initiator + " " + period));
  }

  private String mark(VolumeId volume, String nonce) {
    return HexFormat.of()
        .formatHex(Hashes.hmac(key, "name " + volume + " " + nonce), 0, MARK_BYTES);
  }

  private static long period(Instant time) {
    return Math.floorDiv(time.getEpochSecond(), PERIOD.toSeconds());
  }
}
