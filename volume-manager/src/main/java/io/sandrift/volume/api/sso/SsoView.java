package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of single sign-on.
 *
 * @param settings absent while it is off
 * @param provider absent while it is off, and until the server has checked the provider
 */
@AnswerOf({"GET /v1/sso", "PUT /v1/sso"})
public record SsoView(boolean enabled, @Nullable Settings settings, @Nullable Check provider) {

  /**
   * The settings, without the client secret.
   *
   * @param scopes those that are requested besides {@code openid profile email}
   * @param redirects the dashboard's addresses, to which the provider may send a browser
   */
  public record Settings(
      String issuer,
      String clientId,
      boolean confidential,
      boolean privateAuthority,
      String claim,
      List<Rule> roles,
      List<String> scopes,
      List<String> redirects,
      boolean deviceFlow,
      long lifetimeSeconds) {}

  /** Gives a role to a value of the claim, or else to a verified e-mail address. */
  public record Rule(String role, @Nullable String group, @Nullable String email) {}

  /**
   * The server's last attempt to read the provider's description and signing keys.
   *
   * @param error absent if it has succeeded
   */
  public record Check(String server, Instant checked, @Nullable String error) {}
}
