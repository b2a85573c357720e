package io.sandrift.server.admin.sso;

import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.sso.RoleMapping.Rule;
import io.sandrift.server.admin.sso.SsoSettings.Client;
import io.sandrift.server.admin.sso.SsoSettings.SecretMethod;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.volume.api.sso.SsoRequest;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Applies the body of {@code PUT /v1/sso} to the settings. A field that is left out keeps its
 * value. Does no I/O.
 *
 * @param ownAddresses the cluster's admin URLs, which are the default redirect addresses
 */
record SettingsRequest(SsoRequest body, SecretCipher cipher, List<String> ownAddresses) {

  private static final int MAX_REDIRECTS = 200;
  private static final int MAX_SCOPES = 20;
  private static final int MAX_CHARACTERS = 255;
  private static final Duration DEFAULT_LIFETIME = Duration.ofHours(8);
  private static final Duration MIN_LIFETIME = Duration.ofMinutes(1);
  private static final Duration MAX_LIFETIME = Duration.ofDays(7);

  /**
   * @throws Problem 422 if a value can't be used
   */
  SsoSettings applyTo(Optional<SsoSettings> before) {
    if (before.isEmpty()
        && !(body.issuer().isPresent() && body.clientId().isPresent() && body.roles() != null)) {
      throw new Problem(
          422,
          "single sign-on is off; to switch it on, give an issuer, a client id and at least one role");
    }
    return Problem.checked(422, () -> changed(before.orElseGet(this::defaults)));
  }

  private SsoSettings defaults() {
    return new SsoSettings(
        "",
        new Client("", "", "", "", null, null),
        new RoleMapping("groups", List.of()),
        List.of(),
        ownAddresses,
        false,
        DEFAULT_LIFETIME.toSeconds());
  }

  private SsoSettings changed(SsoSettings before) {
    Client client = client(before.client());
    String claim = plain("claim", body.claim().orElse(before.mapping().claim()));
    boolean meansTheSame =
        isSameClient(before.client(), client.issuer(), client.id())
            && claim.equals(before.mapping().claim());
    List<String> redirects = list("redirects", body.redirects(), before.redirects(), MAX_REDIRECTS);
    return new SsoSettings(
        meansTheSame ? before.generation() : UUID.randomUUID().toString(),
        client,
        new RoleMapping(
            claim, body.roles() != null ? rules(body.roles()) : before.mapping().rules()),
        list("scopes", body.scopes(), before.scopes(), MAX_SCOPES).stream()
            .map(SettingsRequest::scope)
            .toList(),
        redirects.stream().map(Addresses::redirect).distinct().toList(),
        body.deviceFlow().orElse(before.deviceFlow()),
        lifetime(body.lifetimeSeconds().orElse(before.lifetimeSeconds())));
  }

  /** A stored secret is never sent to another issuer, and its authority isn't trusted there. */
  private Client client(Client before) {
    String issuer = Addresses.issuer(body.issuer().orElse(before.issuer()));
    String id = plain("client id", body.clientId().orElse(before.id()));
    String sealed = isSameClient(before, issuer, id) ? before.sealedSecret() : "";
    if (body.clientSecret() != null) {
      String secret = body.clientSecret();
      sealed = secret.isEmpty() ? "" : cipher.seal(secret, Client.SECRET_PURPOSE);
    }
    Client kept = issuer.equals(before.issuer()) ? before : defaults().client();
    String authority = body.authority().orElse(kept.authority());
    CertificateAuthorities.context(authority);

    String deviceId = body.deviceClientId().orElse(Objects.toString(kept.deviceId(), ""));
    return new Client(
        issuer,
        id,
        sealed,
        authority,
        deviceId.isEmpty() ? null : plain("client id of the device flow", deviceId),
        body.secretMethod().isPresent() ? method(body.secretMethod().get()) : kept.secretMethod());
  }

  private static @Nullable SecretMethod method(String name) {
    return switch (name) {
      case "auto" -> null;
      case "basic" -> SecretMethod.BASIC;
      case "post" -> SecretMethod.POST;
      default ->
          throw new IllegalArgumentException(
              "the secret method '%s' is none of auto, basic and post"
                  .formatted(Exchange.shortened(name)));
    };
  }

  private static boolean isSameClient(Client client, String issuer, String id) {
    return client.issuer().equals(issuer) && client.id().equals(id);
  }

  private static List<Rule> rules(List<SsoRequest.Rule> rules) {
    if (rules.isEmpty() || rules.size() > SsoRequest.MAX_RULES) {
      throw new IllegalArgumentException(SsoRequest.RULES);
    }
    return rules.stream().map(SettingsRequest::rule).distinct().toList();
  }

  private static Rule rule(SsoRequest.Rule rule) {
    if (rule.group().isPresent() == rule.email().isPresent()) {
      throw new IllegalArgumentException(SsoRequest.RULE);
    }
    Role role = Role.ofUser(rule.role());
    if (rule.group().isPresent()) {
      return new Rule(role, plain("group", rule.group().get()), false);
    }
    String email = plain("e-mail address", rule.email().orElseThrow());
    if (!email.matches("[!-~&&[^*]]+@[!-~&&[^*]]+")) {
      throw new IllegalArgumentException(
          "'%s' is not one e-mail address in ASCII".formatted(Exchange.shortened(email)));
    }
    return new Rule(role, email.toLowerCase(Locale.ROOT), true);
  }

  private static List<String> list(
      String field, @Nullable List<String> given, List<String> before, int max) {
    List<String> values = given == null ? before : given;
    if (values.size() > max) {
      throw new IllegalArgumentException(
          "there are %d %s; give up to %d".formatted(values.size(), field, max));
    }
    return values;
  }

  private static String scope(String text) {
    if (plain("scope", text).contains(" ")) {
      throw new IllegalArgumentException("a scope has no blank; give each scope separately");
    }
    return text;
  }

  private static long lifetime(long seconds) {
    if (seconds < MIN_LIFETIME.toSeconds() || seconds > MAX_LIFETIME.toSeconds()) {
      throw new IllegalArgumentException(
          "a sign-in can't last %d s; give 1 minute to %d days"
              .formatted(seconds, MAX_LIFETIME.toDays()));
    }
    return seconds;
  }

  private static String plain(String what, String text) {
    if (text.isBlank()
        || text.length() > MAX_CHARACTERS
        || !ControlCharacters.escapeLine(text).equals(text)) {
      throw new IllegalArgumentException(
          "the %s must have 1 to %d characters, on one line".formatted(what, MAX_CHARACTERS));
    }
    return text;
  }
}
