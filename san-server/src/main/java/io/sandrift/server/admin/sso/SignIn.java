package io.sandrift.server.admin.sso;

import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.api.sso.SignInView;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * A person's sign-in, as it is stored. The token itself is kept nowhere.
 *
 * @param generation that of the {@link SsoSettings} that admitted it
 * @param matched the rules that applied to the person. Other groups aren't kept, since a person may
 *     have hundreds.
 * @param from the address that received the token
 */
record SignIn(
    String tokenHash,
    String generation,
    String issuer,
    String subject,
    String name,
    Role role,
    List<RoleMapping.Rule> matched,
    Flow flow,
    String from,
    Instant created,
    Instant expires) {

  enum Flow {
    /** The authorization code flow, of the dashboard or of a command. */
    BROWSER,
    DEVICE
  }

  /** The start of the token's hash, so that a token leads to its sign-in without a search. */
  static String idOf(String tokenHash) {
    return tokenHash.substring(0, 16);
  }

  String id() {
    return idOf(tokenHash);
  }

  SignIn withMatched(List<RoleMapping.Rule> rules) {
    return new SignIn(
        tokenHash, generation, issuer, subject, name, role, rules, flow, from, created, expires);
  }

  SignInView view() {
    return new SignInView(
        id(),
        name,
        issuer,
        subject,
        role.toString(),
        flow.name().toLowerCase(Locale.ROOT),
        from,
        created,
        expires);
  }
}
