package io.sandrift.server.iscsi.login;

import org.jspecify.annotations.Nullable;

/**
 * What an initiator has presented at its login, and will present again at the next one.
 *
 * @param user the CHAP name that it has proven; null for none
 * @param passed the authentication that was required of it then
 */
public record Credentials(String initiator, @Nullable String user, Authentication passed) {

  /**
   * Whether these credentials of an earlier login would pass an authentication. It isn't known
   * whether the initiator checks the target's secret, so that must be unchanged too.
   */
  public boolean wouldPass(Authentication authentication) {
    return !(authentication instanceof Authentication.Chap needed)
        || (needed.isProvenBy(passed, user, initiator)
            && passed instanceof Authentication.Chap proven
            && (proven.target() == null || proven.target().equals(needed.target())));
  }
}
