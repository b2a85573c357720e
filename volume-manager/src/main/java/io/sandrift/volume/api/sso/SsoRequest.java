package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Expected;
import io.sandrift.volume.api.Schema;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Configures single sign-on. A field that is left out keeps its value.
 *
 * @param issuer needs TLS, except on loopback
 * @param clientSecret empty for none; a new issuer or client id needs it again
 * @param authority certificates in PEM; empty for the system's
 * @param claim the claim that lists the groups, in the ID token or else at the UserInfo endpoint
 * @param roles the highest role that matches wins
 * @param scopes requested besides openid, profile and email
 * @param redirects the dashboard's addresses
 * @param deviceFlow whether commands sign in with a code instead of a loopback redirect
 * @param lifetimeSeconds how long a new sign-in lasts
 * @param deviceClientId a public client for the device flow; empty to use the other client
 * @param secretMethod how the secret is sent: in the header (basic), in the form (post), or as the
 *     provider's description suggests (auto)
 * @param force also make a change that ends the caller's sign-in, or whose client the provider
 *     refuses
 */
public record SsoRequest(
    Optional<String> issuer,
    Optional<String> clientId,
    @Nullable String clientSecret,
    Optional<String> authority,
    Optional<String> claim,
    @Expected(SsoRequest.RULES) @Nullable List<Rule> roles,
    @Nullable List<String> scopes,
    @Nullable List<String> redirects,
    Optional<Boolean> deviceFlow,
    Optional<Long> lifetimeSeconds,
    Optional<String> deviceClientId,
    @Schema(values = {"auto", "basic", "post"}) Optional<String> secretMethod,
    Optional<Boolean> force)
    implements ApiRequest {

  public static final int MAX_RULES = 100;

  /** The refusal of a list of rules. */
  public static final String RULES =
      "give 1 to " + MAX_RULES + " rules for roles; 'sandrift sso off' admits nobody";

  /** The refusal of one rule. */
  public static final String RULE = "each rule has a role, and either a group or an email";

  /**
   * Gives a role to a value of the claim, or else to a verified e-mail address.
   *
   * @param group a value of the claim
   * @param email a verified address, instead of a group
   */
  @Expected(RULE)
  public record Rule(
      @Schema(ref = "RoleName") @Expected(RULE) String role,
      Optional<String> group,
      Optional<String> email)
      implements ApiRequest {}

  /** The same request, once the user has confirmed it. */
  public SsoRequest forced() {
    return new SsoRequest(
        issuer,
        clientId,
        clientSecret,
        authority,
        claim,
        roles,
        scopes,
        redirects,
        deviceFlow,
        lifetimeSeconds,
        deviceClientId,
        secretMethod,
        Optional.of(true));
  }

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "SsoRequest";
  }
}
