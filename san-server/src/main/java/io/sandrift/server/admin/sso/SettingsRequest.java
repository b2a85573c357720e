package io.sandrift.server.admin.sso;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.sso.RoleMapping.Rule;
import io.sandrift.server.admin.sso.SsoSettings.Client;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * Applies the body of {@code PUT /v1/sso} to the settings. A field that is left out keeps its
 * value. Does no I/O.
 *
 * @param ownAddresses the cluster's admin URLs, which are the default redirect addresses
 */
record SettingsRequest(RequestBody body, SecretCipher cipher, List<String> ownAddresses) {

  static final int MAX_RULES = 100;
  private static final int MAX_REDIRECTS = 200;
  private static final int MAX_SCOPES = 20;
  private static final int MAX_CHARACTERS = 255;
  private static final Duration DEFAULT_LIFETIME = Duration.ofHours(8);
  private static final Duration MIN_LIFETIME = Duration.ofMinutes(1);
  private static final Duration MAX_LIFETIME = Duration.ofDays(7);

  static RequestBody bodyOf(Exchange exchange) {
    return exchange.body(
        "issuer",
        "clientId",
        "clientSecret",
        "authority",
        "claim",
        "roles",
        "scopes",
        "redirects",
        "deviceFlow",
        "lifetimeSeconds");
  }

  /**
   * @throws Problem 422 if a value can't be used
   */
  SsoSettings applyTo(Optional<SsoSettings> before) {
    if (before.isEmpty() && !(body.has("issuer") && body.has("clientId") && body.has("roles"))) {
      throw new Problem(
          422,
          "single sign-on is off; to switch it on, give an issuer, a client id and at least one role");
    }
    return Problem.checked(422, () -> changed(before.orElseGet(this::defaults)));
  }

  private SsoSettings defaults() {
    return new SsoSettings(
        "",
        new Client("", "", "", ""),
        new RoleMapping("groups", List.of()),
        List.of(),
        ownAddresses,
        true,
        DEFAULT_LIFETIME.toSeconds());
  }

  private SsoSettings changed(SsoSettings before) {
    Client client = client(before.client());
    String claim = plain("claim", body.text("claim", before.mapping().claim()));
    boolean meansTheSame =
        isSameClient(before.client(), client.issuer(), client.id())
            && claim.equals(before.mapping().claim());
    List<String> redirects = list("redirects", before.redirects(), MAX_REDIRECTS);
    return new SsoSettings(
        meansTheSame ? before.generation() : UUID.randomUUID().toString(),
        client,
        new RoleMapping(claim, body.has("roles") ? rules() : before.mapping().rules()),
        list("scopes", before.scopes(), MAX_SCOPES).stream().map(SettingsRequest::scope).toList(),
        redirects.stream().map(Addresses::redirect).distinct().toList(),
        body.bool("deviceFlow", before.deviceFlow()),
        lifetime(body.integer("lifetimeSeconds", before.lifetimeSeconds())));
  }

  /** A stored secret is never sent to another issuer, and its authority isn't trusted there. */
  private Client client(Client before) {
    String issuer = Addresses.issuer(body.text("issuer", before.issuer()));
    String id = plain("client id", body.text("clientId", before.id()));
    String sealed = isSameClient(before, issuer, id) ? before.sealedSecret() : "";
    if (body.has("clientSecret")) {
      String secret = body.text("clientSecret");
      sealed = secret.isEmpty() ? "" : cipher.seal(secret, Client.SECRET_PURPOSE);
    }
    String authority =
        body.text("authority", issuer.equals(before.issuer()) ? before.authority() : "");
    CertificateAuthorities.context(authority);
    return new Client(issuer, id, sealed, authority);
  }

  private static boolean isSameClient(Client client, String issuer, String id) {
    return client.issuer().equals(issuer) && client.id().equals(id);
  }

  private List<Rule> rules() {
    JsonNode rules = body.raw("roles");
    if (!rules.isArray() || rules.isEmpty() || rules.size() > MAX_RULES) {
      throw new IllegalArgumentException(
          "give 1 to " + MAX_RULES + " rules for roles; 'sandrift sso off' admits nobody");
    }
    return rules.valueStream().map(SettingsRequest::rule).distinct().toList();
  }

  private static Rule rule(JsonNode json) {
    if (!(json instanceof ObjectNode object)
        || object.size() != 2
        || object.has("group") == object.has("email")) {
      throw new IllegalArgumentException("each rule has a role, and either a group or an email");
    }
    RequestBody rule = RequestBody.of(object);
    Role role = Role.ofUser(rule.text("role"));
    if (object.has("group")) {
      return new Rule(role, plain("group", rule.text("group")), false);
    }
    String email = plain("e-mail address", rule.text("email"));
    if (!email.matches("[!-~&&[^*]]+@[!-~&&[^*]]+")) {
      throw new IllegalArgumentException(
          "'%s' is not one e-mail address in ASCII".formatted(Exchange.shortened(email)));
    }
    return new Rule(role, email.toLowerCase(Locale.ROOT), true);
  }

  private List<String> list(String field, List<String> before, int max) {
    List<String> values = body.has(field) ? body.texts(field) : before;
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
