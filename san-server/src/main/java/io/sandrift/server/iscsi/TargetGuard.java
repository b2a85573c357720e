package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.login.Authentication;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Who may see and use which target. Asked at each login and each SendTargets, on the connection's
 * event loop: must not block.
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
   * Whether this initiator may see the target, and log in once it has proven what it has to.
   *
   * @param from where its connection comes from
   */
  boolean admits(Target target, String initiator, InetAddress from);

  /**
   * What this initiator has to prove; null if that can't be known now, so that nobody may log in.
   */
  @Nullable Authentication authentication(Target target, String initiator);

  /** What it has to prove before it asks which targets there are. */
  Authentication discovery();
}
