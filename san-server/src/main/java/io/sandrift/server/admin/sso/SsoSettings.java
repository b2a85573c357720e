package io.sandrift.server.admin.sso;

import io.sandrift.volume.api.sso.SsoView;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's settings for single sign-on, as they are stored.
 *
 * @param generation a random id that is replaced with the issuer, the client or the claim, and when
 *     single sign-on is switched on again. It keeps earlier sign-ins from becoming valid again.
 * @param scopes those that are requested besides the standard ones
 * @param redirects the dashboard's addresses, as {@link Addresses#redirect} writes them
 */
record SsoSettings(
    String generation,
    Client client,
    RoleMapping mapping,
    List<String> scopes,
    List<String> redirects,
    boolean deviceFlow,
    long lifetimeSeconds) {

  /**
   * The provider, and this cluster's registration there.
   *
   * @param sealedSecret empty for a public client
   * @param authority certificates in PEM; empty for those that Java trusts
   * @param deviceId a public client for the device flow; null if that uses this client
   * @param secretMethod null if the provider's description decides
   */
  record Client(
      String issuer,
      String id,
      String sealedSecret,
      String authority,
      @Nullable String deviceId,
      @Nullable SecretMethod secretMethod) {
    static final String SECRET_PURPOSE = "the client secret of single sign-on";

    /** The client that uses the device flow. */
    Client ofDevice() {
      return deviceId == null ? this : new Client(issuer, deviceId, "", authority, null, null);
    }
  }

  /** Where a request has the client's secret: in the header, or in the form (RFC 6749, 2.3.1). */
  enum SecretMethod {
    BASIC,
    POST
  }

  /** Whether these settings would still admit a sign-in with its role. */
  boolean allows(SignIn signIn) {
    return generation.equals(signIn.generation())
        && (deviceFlow || signIn.flow() != SignIn.Flow.DEVICE)
        && mapping.roleOf(signIn.matched()).filter(role -> role.covers(signIn.role())).isPresent();
  }

  SsoView.Settings view() {
    return new SsoView.Settings(
        client.issuer(),
        client.id(),
        !client.sealedSecret().isEmpty(),
        !client.authority().isEmpty(),
        mapping.claim(),
        mapping.rules().stream()
            .map(
                rule ->
                    new SsoView.Rule(
                        rule.role().toString(),
                        rule.isEmail() ? null : rule.value(),
                        rule.isEmail() ? rule.value() : null))
            .toList(),
        scopes,
        redirects,
        deviceFlow,
        lifetimeSeconds,
        client.deviceId(),
        client.secretMethod() == null
            ? null
            : client.secretMethod().name().toLowerCase(Locale.ROOT));
  }
}
