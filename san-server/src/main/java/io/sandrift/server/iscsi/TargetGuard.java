package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.Credentials;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Decides which initiators may see and use a target. Called for each login and each SendTargets, on
 * the connection's event loop, and for established sessions on any thread: must not block.
 */
public interface TargetGuard {

  /** Admits every initiator that passes the target's own authentication. */
  TargetGuard NONE =
      new TargetGuard() {
        @Override
        public boolean admits(Target target, String initiator, InetAddress from) {
          return true;
        }

        @Override
        public Authentication authentication(Target target, String initiator) {
          return target.authentication();
        }

        @Override
        public Authentication discovery() {
          return Authentication.NOT_REQUIRED;
        }
      };

  /**
   * Whether this initiator may see the target, and log in after authenticating.
   *
   * @param from the connection's source address
   */
  boolean admits(Target target, String initiator, InetAddress from);

  /** Whether the initiator's name is that of an attachment which hasn't ended. */
  default boolean isAttached(Target target, String initiator) {
    return false;
  }

  /**
   * The authentication required of this initiator; null if that is unknown now, which refuses the
   * login.
   */
  @Nullable Authentication authentication(Target target, String initiator);

  /** Whether a login with the credentials of an earlier one would pass the authentication now. */
  default boolean accepts(Target target, Credentials earlier) {
    Authentication needed = authentication(target, earlier.initiator());
    return needed != null && earlier.wouldPass(needed);
  }

  /** The authentication required for discovery. */
  Authentication discovery();
}
