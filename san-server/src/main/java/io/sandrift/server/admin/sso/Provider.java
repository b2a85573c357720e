package io.sandrift.server.admin.sso;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.volume.api.sso.LoopbackRedirect;
import io.sandrift.volume.text.Words;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect requests to the identity provider, for one step of a sign-in.
 *
 * <p>Sign-ins are rare, so nothing is cached. A new signing key works at once, and a withdrawn one
 * is refused at once. Methods wait for the provider, and throw a {@link Problem} if it fails or
 * refuses. Used by one thread.
 */
final class Provider {

  /** What a code was exchanged for: the person of the ID token, and the key to their UserInfo. */
  record Grant(Person person, AccessToken access) {
    @Override
    public String toString() {
      return "a grant for " + person.subject();
    }
  }

  /** The answer about a code. It has no grant while the provider waits for the person. */
  record Poll(@Nullable Grant grant, boolean slowDown) {}

  private final ProviderHttp http;
  private final SecretCipher cipher;
  private final SsoSettings settings;
  private final SsoSettings.Client client;
  private final OIDCProviderMetadata metadata;

  /** Reads the provider's description (OpenID Connect Discovery). */
  Provider(ProviderHttp http, SecretCipher cipher, SsoSettings settings) {
    this.http = http;
    this.cipher = cipher;
    this.settings = settings;
    this.client = settings.client();
    this.metadata = discover();
  }

  private OIDCProviderMetadata discover() {
    URI url =
        URI.create(client.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
    OIDCProviderMetadata found;
    try {
      found = OIDCProviderMetadata.parse(get(url));
    } catch (ParseException | IllegalArgumentException e) {
      throw SignInProblems.ofProvider(
          url + " isn't the description of an OpenID Connect provider; check the issuer");
    }
    if (!found.getIssuer().getValue().equals(client.issuer())) {
      throw SignInProblems.ofProvider(
          "the provider calls itself %s, and not %s; the issuer must match exactly"
              .formatted(found.getIssuer(), client.issuer()));
    }
    return found;
  }

  /** Checks what can be checked without a person: the endpoints and the signing keys. */
  void check() {
    safe("authorization endpoint", metadata.getAuthorizationEndpointURI());
    safe("token endpoint", metadata.getTokenEndpointURI());
    keys();
    secret(client);
  }

  /**
   * Tries the client's id and secret with a code that was never issued. Most providers check the
   * client first; with the others, this finds nothing.
   *
   * @return the provider's words, if it refuses the client
   */
  Optional<String> refusalOfClient() {
    AuthorizationGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(),
            URI.create(LoopbackRedirect.at(LoopbackRedirect.DEFAULT_PORT)),
            new CodeVerifier());
    HTTPResponse answer =
        http.sendOnce(tokenRequest(client, grant).build().toHTTPRequest(), client.authority());
    ErrorObject error = ErrorObject.parse(answer);
    // With another status than 401, unauthorized_client may only be about the redirect address.
    boolean isRefused =
        "invalid_client".equals(error.getCode())
            || (isOfClient(error) && answer.getStatusCode() == HTTPResponse.SC_UNAUTHORIZED);
    return isRefused ? Optional.of(quoted(error)) : Optional.empty();
  }

  /**
   * The page at which a browser signs in. The code returns in the query, the only mode that every
   * client may use. PKCE makes it useless to whoever reads it in a log.
   */
  URI authorizationUrl(Ticket ticket) {
    return new AuthenticationRequest.Builder(
            ResponseType.CODE, scope(), new ClientID(client.id()), URI.create(ticket.redirect()))
        .endpointURI(safe("authorization endpoint", metadata.getAuthorizationEndpointURI()))
        .state(new State(ticket.state()))
        .nonce(new Nonce(ticket.nonce()))
        .codeChallenge(new CodeVerifier(ticket.verifier()), CodeChallengeMethod.S256)
        .build()
        .toURI();
  }

  /** Reads the keys first, so that a failure to read them doesn't waste the code. */
  Grant redeem(Ticket ticket, String code) {
    JWKSet keys = keys();
    AuthorizationGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(code),
            URI.create(ticket.redirect()),
            new CodeVerifier(ticket.verifier()));
    HTTPResponse answer = send(tokenRequest(client, grant).build().toHTTPRequest());
    requireSuccess(answer, code, ticket.verifier());
    return grant(answer, client, keys, new Nonce(ticket.nonce()));
  }

  /** Keycloak can require PKCE in this flow too. Other providers ignore its parameters. */
  DeviceAuthorizationSuccessResponse beginDeviceFlow(CodeVerifier verifier) {
    URI endpoint =
        safe("endpoint for the device flow", metadata.getDeviceAuthorizationEndpointURI());
    CodeChallengeMethod method = CodeChallengeMethod.S256;
    SsoSettings.Client device = client.ofDevice();
    HTTPRequest request =
        authentication(device)
            .map(DeviceAuthorizationRequest.Builder::new)
            .orElseGet(() -> new DeviceAuthorizationRequest.Builder(new ClientID(device.id())))
            .endpointURI(endpoint)
            .scope(scope())
            .customParameter("code_challenge_method", method.getValue())
            .customParameter("code_challenge", CodeChallenge.compute(method, verifier).getValue())
            .build()
            .toHTTPRequest();
    // Several providers read the id only from this form. At the token endpoint, Okta refuses an id
    // beside the header.
    Map<String, List<String>> form =
        new LinkedHashMap<>(URLUtils.parseParameters(request.getBody()));
    form.put("client_id", List.of(device.id()));
    request.setBody(URLUtils.serializeParameters(form));
    HTTPResponse answer = send(request);
    requireSuccess(answer);
    try {
      DeviceAuthorizationSuccessResponse begun = DeviceAuthorizationSuccessResponse.parse(answer);
      safe("page for the code", begun.getVerificationURI());
      return begun;
    } catch (ParseException | IllegalArgumentException e) {
      throw SignInProblems.ofProvider(
          "the provider's answer doesn't follow the device flow (RFC 8628); use 'sandrift login --browser'");
    }
  }

  Poll poll(Ticket ticket) {
    JWKSet keys = keys();
    HTTPResponse answer =
        send(
            tokenRequest(
                    client.ofDevice(), new DeviceCodeGrant(new DeviceCode(ticket.deviceCode())))
                .customParameter("code_verifier", ticket.verifier())
                .build()
                .toHTTPRequest());
    String error = String.valueOf(ErrorObject.parse(answer).getCode());
    if (error.equals("authorization_pending") || error.equals("slow_down")) {
      return new Poll(null, error.equals("slow_down"));
    }
    requireSuccess(answer, ticket.deviceCode(), ticket.verifier());
    return new Poll(grant(answer, client.ofDevice(), keys, null), false);
  }

  /**
   * Adds the claims of the UserInfo endpoint (OpenID Connect Core 5.3). If the provider withholds
   * them, the ID token alone counts.
   */
  Person withUserInfo(Grant grant) {
    Person person = grant.person();
    URI endpoint = metadata.getUserInfoEndpointURI();
    if (endpoint == null || !Addresses.isSafe(endpoint, URI.create(client.issuer()))) {
      return person.withoutUserInfo("the provider has no UserInfo endpoint with TLS");
    }
    HTTPRequest request = new HTTPRequest(HTTPRequest.Method.GET, endpoint);
    request.setAuthorization(grant.access().toAuthorizationHeader());
    HTTPResponse answer = send(request);
    if (answer.getStatusCode() != HTTPResponse.SC_OK) {
      return person.withoutUserInfo("the UserInfo endpoint answers HTTP " + answer.getStatusCode());
    }
    Map<String, Object> claims;
    try {
      claims = answer.getBodyAsJSONObject();
    } catch (ParseException e) {
      return person.withoutUserInfo(
          "the UserInfo endpoint's answer isn't plain JSON, as when it is signed");
    }
    if (!person.subject().equals(claims.get("sub"))) {
      throw SignInProblems.refused(
          "the provider's UserInfo is about another subject than its ID token");
    }
    return person.with(claims);
  }

  private TokenRequest.Builder tokenRequest(SsoSettings.Client sender, AuthorizationGrant grant) {
    URI endpoint = safe("token endpoint", metadata.getTokenEndpointURI());
    return authentication(sender)
        .map(secret -> new TokenRequest.Builder(endpoint, secret, grant))
        .orElseGet(() -> new TokenRequest.Builder(endpoint, new ClientID(sender.id()), grant));
  }

  /** The parser's message isn't shown, since it may quote a token. */
  private static Grant grant(
      HTTPResponse answer, SsoSettings.Client audience, JWKSet keys, @Nullable Nonce nonce) {
    OIDCTokens tokens;
    try {
      tokens = OIDCTokenResponse.parse(answer).getOIDCTokens();
    } catch (ParseException | IllegalArgumentException e) {
      tokens = null;
    }
    if (tokens == null || tokens.getIDToken() == null) {
      throw SignInProblems.ofProvider(
          "the provider's answer has no readable ID token; allow the scope 'openid' for the client");
    }
    return new Grant(
        IdTokenCheck.validate(tokens.getIDToken(), audience, keys, nonce), tokens.getAccessToken());
  }

  private JWKSet keys() {
    URI url = safe("list of signing keys", metadata.getJWKSetURI());
    String body = get(url);
    try {
      JWKSet keys = JWKSet.parse(body).toPublicJWKSet();
      if (!keys.isEmpty()) {
        return keys;
      }
    } catch (java.text.ParseException | RuntimeException e) {
      // Reported below. The parser throws unchecked exceptions for a null in place of an object.
    }
    throw SignInProblems.ofProvider(url + " has no readable signing key; check the provider");
  }

  private Scope scope() {
    Scope scope = new Scope("openid", "profile", "email");
    settings.scopes().forEach(scope::add);
    return scope;
  }

  /** Empty for a public client. */
  private Optional<ClientAuthentication> authentication(SsoSettings.Client sender) {
    List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
    boolean takesBasic =
        sender.secretMethod() == null
            ? methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
            : sender.secretMethod() == SsoSettings.SecretMethod.BASIC;
    ClientID id = new ClientID(sender.id());
    return secret(sender)
        .map(Secret::new)
        .map(
            secret ->
                takesBasic ? new ClientSecretBasic(id, secret) : new ClientSecretPost(id, secret));
  }

  private Optional<String> secret(SsoSettings.Client sender) {
    try {
      return sender.sealedSecret().isEmpty()
          ? Optional.empty()
          : Optional.of(cipher.open(sender.sealedSecret(), SsoSettings.Client.SECRET_PURPOSE));
    } catch (GeneralSecurityException e) {
      throw SignInProblems.ofProvider(
          "the stored client secret can't be decrypted; give it again with 'sandrift sso set --client-secret-file FILE'");
    }
  }

  /**
   * @param sent the secrets in the request, which the provider's message may repeat
   */
  private void requireSuccess(HTTPResponse answer, String... sent) {
    if (answer.getStatusCode() == HTTPResponse.SC_OK) {
      return;
    }
    ErrorObject error = ErrorObject.parse(answer);
    if (error.getCode() == null) {
      throw SignInProblems.ofProvider(
          "the identity provider has answered HTTP %d; see its log"
              .formatted(answer.getStatusCode()));
    }
    if (error.getCode().equals("temporarily_unavailable")) {
      throw SignInProblems.unavailable(
          "the identity provider is unavailable (%s)".formatted(quoted(error, sent)));
    }
    throw SignInProblems.refused(
        "the identity provider has refused the sign-in (%s); %s"
            .formatted(
                quoted(error, sent),
                isOfClient(error)
                    ? "an admin checks the client's id, secret and allowed flows there; the device flow may need a public client (--device-client-id)"
                    : "begin it again"));
  }

  private static boolean isOfClient(ErrorObject error) {
    return String.valueOf(error.getCode()).endsWith("_client");
  }

  private String quoted(ErrorObject error, String... sent) {
    String said =
        error.getCode() + (error.getDescription() == null ? "" : ": " + error.getDescription());
    for (String secret : Stream.concat(secret(client).stream(), Stream.of(sent)).toList()) {
      said = said.replace(secret, "(hidden)");
    }
    return Words.shortened(said, 300);
  }

  private String get(URI url) {
    HTTPResponse answer = send(new HTTPRequest(HTTPRequest.Method.GET, url));
    if (answer.getStatusCode() != HTTPResponse.SC_OK) {
      throw SignInProblems.ofProvider(
          "%s answers HTTP %d; check the issuer, and that the provider runs"
              .formatted(url, answer.getStatusCode()));
    }
    return answer.getBody();
  }

  private HTTPResponse send(HTTPRequest request) {
    return http.send(request, client.authority());
  }

  private URI safe(String what, @Nullable URI url) {
    if (url == null) {
      throw SignInProblems.ofProvider("the provider %s has no %s".formatted(client.issuer(), what));
    }
    if (!Addresses.isSafe(url, URI.create(client.issuer()))) {
      throw SignInProblems.ofProvider(
          "the provider's %s is %s, which has no TLS; correct the provider's public address"
              .formatted(what, url));
    }
    return url;
  }
}
