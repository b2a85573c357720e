package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of single sign-on.
 *
 * @param settings absent while it is off
 * @param provider absent while it is off, and until the server has checked the provider
 */
public record SsoView(boolean enabled, @Nullable Settings settings, @Nullable Check provider) {

  /**
   * The settings, without the client secret.
   *
   * @param confidential whether the client has a secret
   * @param claim the claim that lists the groups, in the ID token or else at the UserInfo endpoint
   * @param roles the highest role that matches wins
   * @param scopes those that are requested besides {@code openid profile email}
   * @param redirects the dashboard's addresses, to which the provider may send a browser
   * @param deviceFlow whether commands sign in with a code instead of a loopback redirect
   * @param lifetimeSeconds how long a new sign-in lasts
   * @param deviceClientId the public client for the device flow, if that has its own
   * @param secretMethod how the secret is sent; absent if the provider's description decides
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
      long lifetimeSeconds,
      @Nullable String deviceClientId,
      @Schema(values = {"basic", "post"}) @Nullable String secretMethod) {}

  /**
   * Gives a role to a value of the claim, or else to a verified e-mail address.
   *
   * @param group a value of the claim
   * @param email a verified address, instead of a group
   */
  public record Rule(
      @Schema(ref = "RoleName") String role, @Nullable String group, @Nullable String email) {}

  /**
   * The server's last attempt to read the provider's description and signing keys.
   *
   * @param error absent if it has succeeded
   */
  public record Check(String server, Instant checked, @Nullable String error) {}
}
