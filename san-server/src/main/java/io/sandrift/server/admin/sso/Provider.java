package io.sandrift.server.admin.sso;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseMode;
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
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.volume.text.Words;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.List;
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

  /** The answer about a device code: the person, or none while the provider waits for them. */
  record Poll(@Nullable Person person, boolean slowDown) {}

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
    authentication();
  }

  /** The page at which a browser signs in. */
  URI authorizationUrl(Ticket ticket) {
    // A browser sends no fragment to a server, so no proxy can log the code.
    List<ResponseMode> modes = metadata.getResponseModes();
    boolean hasFragment = modes != null && modes.contains(ResponseMode.FRAGMENT);
    return new AuthenticationRequest.Builder(
            ResponseType.CODE, scope(), new ClientID(client.id()), URI.create(ticket.redirect()))
        .endpointURI(safe("authorization endpoint", metadata.getAuthorizationEndpointURI()))
        .responseMode(hasFragment ? ResponseMode.FRAGMENT : null)
        .state(new State(ticket.state()))
        .nonce(new Nonce(ticket.nonce()))
        .codeChallenge(new CodeVerifier(ticket.verifier()), CodeChallengeMethod.S256)
        .build()
        .toURI();
  }

  Person redeem(Ticket ticket, String code) {
    AuthorizationGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(code),
            URI.create(ticket.redirect()),
            new CodeVerifier(ticket.verifier()));
    HTTPResponse answer = send(tokenRequest(grant).build().toHTTPRequest());
    requireSuccess(answer, code, ticket.verifier());
    return IdTokenCheck.validate(idToken(answer), client, keys(), new Nonce(ticket.nonce()));
  }

  /** Keycloak can require PKCE in this flow too. Other providers ignore its parameters. */
  DeviceAuthorizationSuccessResponse beginDeviceFlow(CodeVerifier verifier) {
    URI endpoint =
        safe("endpoint for the device flow", metadata.getDeviceAuthorizationEndpointURI());
    CodeChallengeMethod method = CodeChallengeMethod.S256;
    HTTPResponse answer =
        send(
            authentication()
                .map(DeviceAuthorizationRequest.Builder::new)
                .orElseGet(() -> new DeviceAuthorizationRequest.Builder(new ClientID(client.id())))
                .endpointURI(endpoint)
                .scope(scope())
                .customParameter("code_challenge_method", method.getValue())
                .customParameter(
                    "code_challenge", CodeChallenge.compute(method, verifier).getValue())
                .build()
                .toHTTPRequest());
    requireSuccess(answer);
    try {
      DeviceAuthorizationSuccessResponse begun = DeviceAuthorizationSuccessResponse.parse(answer);
      safe("page for the code", begun.getVerificationURI());
      return begun;
    } catch (ParseException | IllegalArgumentException e) {
      throw SignInProblems.ofProvider(
          "the provider's answer doesn't follow the device flow (RFC 8628); use the dashboard");
    }
  }

  Poll poll(Ticket ticket) {
    HTTPResponse answer =
        send(
            tokenRequest(new DeviceCodeGrant(new DeviceCode(ticket.deviceCode())))
                .customParameter("code_verifier", ticket.verifier())
                .build()
                .toHTTPRequest());
    String error = String.valueOf(ErrorObject.parse(answer).getCode());
    if (error.equals("authorization_pending") || error.equals("slow_down")) {
      return new Poll(null, error.equals("slow_down"));
    }
    requireSuccess(answer, ticket.deviceCode(), ticket.verifier());
    return new Poll(IdTokenCheck.validate(idToken(answer), client, keys(), null), false);
  }

  private TokenRequest.Builder tokenRequest(AuthorizationGrant grant) {
    URI endpoint = safe("token endpoint", metadata.getTokenEndpointURI());
    return authentication()
        .map(secret -> new TokenRequest.Builder(endpoint, secret, grant))
        .orElseGet(() -> new TokenRequest.Builder(endpoint, new ClientID(client.id()), grant));
  }

  /** The parser's message isn't shown, since it may quote a token. */
  private static JWT idToken(HTTPResponse answer) {
    try {
      JWT token = OIDCTokenResponse.parse(answer).getOIDCTokens().getIDToken();
      if (token != null) {
        return token;
      }
    } catch (ParseException | IllegalArgumentException e) {
      // Reported below.
    }
    throw SignInProblems.ofProvider(
        "the provider's answer has no readable ID token; allow the scope 'openid' for the client");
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
  private Optional<ClientAuthentication> authentication() {
    List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
    boolean takesBasic =
        methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
    ClientID id = new ClientID(client.id());
    return secret()
        .map(Secret::new)
        .map(
            secret ->
                takesBasic ? new ClientSecretBasic(id, secret) : new ClientSecretPost(id, secret));
  }

  private Optional<String> secret() {
    try {
      return client.sealedSecret().isEmpty()
          ? Optional.empty()
          : Optional.of(cipher.open(client.sealedSecret(), SsoSettings.Client.SECRET_PURPOSE));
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
    if (error.getCode() == null || answer.getStatusCode() >= 500) {
      throw SignInProblems.ofProvider(
          "the identity provider has answered HTTP %d; see its log"
              .formatted(answer.getStatusCode()));
    }
    String said =
        error.getCode() + (error.getDescription() == null ? "" : ": " + error.getDescription());
    for (String secret : Stream.concat(secret().stream(), Stream.of(sent)).toList()) {
      said = said.replace(secret, "(hidden)");
    }
    throw SignInProblems.refused(
        "the identity provider has refused the sign-in (%s); %s"
            .formatted(
                Words.shortened(said, 300),
                error.getCode().endsWith("_client")
                    ? "an admin checks the client's id, secret and allowed flows there"
                    : "begin it again"));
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
