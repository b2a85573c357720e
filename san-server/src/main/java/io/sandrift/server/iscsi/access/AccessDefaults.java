package io.sandrift.server.iscsi.access;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.volume.text.Hashes;
import java.util.Optional;

/**
 * A server's settings that decide a login where the volume's access list doesn't. They may differ
 * between servers, so each announces its own when it registers. Contains no secret.
 *
 * @param isOpen the setting {@code access.open}
 * @param user the fingerprint of {@code chap.user} and its secret; empty without one
 * @param target the same for {@code chap.target-user}
 */
public record AccessDefaults(boolean isOpen, String user, String target) {

  private static final String PURPOSE = "sandrift: fingerprints of CHAP settings, 1";

  /**
   * @param usual the authentication for volumes without CHAP users of their own
   */
  public static AccessDefaults of(boolean isOpen, Authentication usual, byte[] clusterSecret) {
    if (!(usual instanceof Authentication.Chap chap)) {
      return new AccessDefaults(isOpen, "", "");
    }
    byte[] key = Hashes.hmac(clusterSecret, PURPOSE);
    ChapCredentials target = chap.target();
    return new AccessDefaults(
        isOpen,
        chap.initiators().get(0).fingerprint(key),
        target == null ? "" : target.fingerprint(key));
  }

  /** The form in which a server announces them. */
  public String text() {
    return isOpen + ":" + user + ":" + target;
  }

  /** Empty for a server of release 0.8, which announces none. */
  public static Optional<AccessDefaults> parse(String text) {
    String[] parts = text.split(":", -1);
    return parts.length < 3
        ? Optional.empty()
        : Optional.of(new AccessDefaults(Boolean.parseBoolean(parts[0]), parts[1], parts[2]));
  }

  /**
   * Whether a host that has passed another server's CHAP settings passes these too. It isn't known
   * whether the host checks the target's secret, so that must be the same.
   */
  public boolean acceptsHostsOf(AccessDefaults other) {
    return user.isEmpty()
        || (user.equals(other.user) && (other.target.isEmpty() || target.equals(other.target)));
  }
}
