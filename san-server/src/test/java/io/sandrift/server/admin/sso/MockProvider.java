package io.sandrift.server.admin.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An OpenID Connect provider on loopback, whose answers a test can spoil. It checks the client's
 * secret, the redirect address and PKCE as a real one does.
 */
final class MockProvider implements AutoCloseable {
  static final String CLIENT = "sandrift";
  static final String SECRET = "the-client-secret-which-is-long-enough-to-sign-with";

  /** The fields of the description that a test has changed; null removes one. */
  final ObjectNode description = Json.MAPPER.createObjectNode();

  /** The bodies that replace the usual answers, by path. */
  final Map<String, String> answers = new ConcurrentHashMap<>();

  volatile ECKey key = newKey("first");
  volatile List<JWK> furtherKeys = List.of();
  volatile Consumer<JWTClaimsSet.Builder> claims = any -> {};
  volatile Function<JWTClaimsSet, String> signer = set -> sign(set, key);
  volatile boolean acceptsCodeTwice;

  /** A request to the token endpoint or the device endpoint. */
  record ClientRequest(
      boolean beginsDeviceFlow, @Nullable String header, Map<String, String> form) {
    boolean isOfDevice() {
      return beginsDeviceFlow || form.containsKey("device_code");
    }

    boolean hasSecretInHeader() {
      return ("Basic "
              + Base64.getEncoder().encodeToString((CLIENT + ":" + SECRET).getBytes(UTF_8)))
          .equals(header);
    }

    boolean hasSecretInForm() {
      return header == null
          && CLIENT.equals(form.get("client_id"))
          && SECRET.equals(form.get("client_secret"));
    }

    boolean isOfPublicClient(String id) {
      return header == null
          && id.equals(form.get("client_id"))
          && !form.containsKey("client_secret");
    }
  }

  volatile Predicate<ClientRequest> acceptsClient = ClientRequest::hasSecretInHeader;

  /** The claims that only the UserInfo endpoint gives. */
  volatile Set<String> onlyInUserInfo = Set.of();

  /** How many further requests to a path are answered with {@link #failure}. */
  final Map<String, Integer> failures = new ConcurrentHashMap<>();

  volatile int failure = 503;

  /** The answer to a device code; empty for a token. */
  volatile String deviceError = "";

  /** Requests wait for this. */
  volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

  private final HttpServer server;
  private final String issuer;
  private final Map<String, String> userInfos = new ConcurrentHashMap<>();
  private final Map<String, Map<String, String>> grants = new ConcurrentHashMap<>();

  MockProvider(@Nullable SSLContext tls) throws IOException {
    InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
    if (tls == null) {
      server = HttpServer.create(address, 0);
    } else {
      HttpsServer secure = HttpsServer.create(address, 0);
      secure.setHttpsConfigurator(new HttpsConfigurator(tls));
      server = secure;
    }
    issuer =
        (tls == null ? "http" : "https") + "://127.0.0.1:" + server.getAddress().getPort() + "/it";
    route("/.well-known/openid-configuration", this::describe);
    route("/keys", exchange -> answer(exchange, 200, keys()));
    route("/device", this::beginDevice);
    route("/token", this::token);
    route("/userinfo", this::userInfo);
    server.start();
  }

  String issuer() {
    return issuer;
  }

  /** Lets the person sign in at that URL, and returns the code. */
  String approve(String url) {
    String code = "code-" + UUID.randomUUID();
    grants.put(code, form(URI.create(url).getRawQuery()));
    return code;
  }

  static Map<String, String> form(String text) {
    Map<String, String> fields = new HashMap<>();
    URLUtils.parseParameters(text).forEach((name, values) -> fields.put(name, values.get(0)));
    return fields;
  }

  static ECKey newKey(String id) {
    try {
      return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  static String sign(JWTClaimsSet claims, ECKey key) {
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
    return sign(claims, header, () -> new ECDSASigner(key));
  }

  static String sign(JWTClaimsSet claims, JWSHeader header, Callable<JWSSigner> signer) {
    try {
      SignedJWT token = new SignedJWT(header, claims);
      token.sign(signer.call());
      return token.serialize();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static Date inSeconds(long seconds) {
    return Date.from(Instant.now().plusSeconds(seconds));
  }

  private void route(String path, com.sun.net.httpserver.HttpHandler handler) {
    server.createContext(
        "/it" + path,
        exchange -> {
          gate.join();
          String body = answers.get(path);
          if (failures.merge(path, -1, Integer::sum) >= 0) {
            answer(exchange, failure, "");
          } else if (body == null) {
            handler.handle(exchange);
          } else {
            answer(exchange, 200, body);
          }
        });
  }

  private String keys() {
    List<JWK> all = new ArrayList<>(furtherKeys);
    all.add(key.toPublicJWK());
    return new JWKSet(all).toString(false);
  }

  private void describe(HttpExchange exchange) throws IOException {
    ObjectNode all =
        Json.MAPPER
            .createObjectNode()
            .put("issuer", issuer)
            .put("authorization_endpoint", issuer + "/auth")
            .put("token_endpoint", issuer + "/token")
            .put("device_authorization_endpoint", issuer + "/device")
            .put("userinfo_endpoint", issuer + "/userinfo")
            .put("jwks_uri", issuer + "/keys");
    all.putArray("subject_types_supported").add("public");
    all.setAll(description);
    answer(exchange, 200, all.removeNulls().toString());
  }

  private void beginDevice(HttpExchange exchange) throws IOException {
    Map<String, String> form = form(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    if (!isClient(exchange, form)) {
      refuse(exchange, 401, "invalid_client", "wrong secret");
      return;
    }
    String code = "code-" + UUID.randomUUID();
    grants.put(code, form);
    answer(
        exchange,
        200,
        "{\"device_code\":\"%s\",\"user_code\":\"WDJB-MJHT\",\"verification_uri\":\"%s/enter\",\"expires_in\":1800}"
            .formatted(code, issuer));
  }

  private void token(HttpExchange exchange) throws IOException {
    Map<String, String> form = form(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    String code = form.getOrDefault("code", form.get("device_code"));
    Map<String, String> grant = grants.get(code);
    if (!isClient(exchange, form)) {
      refuse(exchange, 401, "invalid_client", "wrong secret");
    } else if (form.containsKey("device_code") && !deviceError.isEmpty()) {
      refuse(exchange, 400, deviceError, "as the test wants");
    } else if (grant == null || !fits(grant, form)) {
      refuse(exchange, 400, "invalid_grant", code + " is no code for " + SECRET);
    } else {
      if (!acceptsCodeTwice) {
        grants.remove(code);
      }
      JWTClaimsSet all = claimsFor(grant);
      userInfos.put("Bearer for-" + code, all.toString());
      JWTClaimsSet.Builder idToken = new JWTClaimsSet.Builder(all);
      onlyInUserInfo.forEach(claim -> idToken.claim(claim, null));
      ObjectNode tokens =
          Json.MAPPER
              .createObjectNode()
              .put("token_type", "Bearer")
              .put("access_token", "for-" + code)
              .put("id_token", signer.apply(idToken.build()));
      answer(exchange, 200, tokens.removeNulls().toString());
    }
  }

  private boolean isClient(HttpExchange exchange, Map<String, String> form) {
    return acceptsClient.test(
        new ClientRequest(
            exchange.getRequestURI().getPath().endsWith("/device"),
            exchange.getRequestHeaders().getFirst("Authorization"),
            form));
  }

  private void userInfo(HttpExchange exchange) throws IOException {
    String found =
        userInfos.get(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
    answer(exchange, found == null ? 401 : 200, found == null ? "" : found);
  }

  private static boolean fits(Map<String, String> grant, Map<String, String> form) {
    CodeVerifier verifier = new CodeVerifier(form.get("code_verifier"));
    return Objects.equals(grant.get("redirect_uri"), form.get("redirect_uri"))
        && CodeChallenge.compute(CodeChallengeMethod.S256, verifier)
            .getValue()
            .equals(grant.get("code_challenge"));
  }

  JWTClaimsSet claimsFor(Map<String, String> grant) {
    JWTClaimsSet.Builder ann =
        new JWTClaimsSet.Builder()
            .issuer(issuer)
            .audience(grant.getOrDefault("client_id", CLIENT))
            .subject("ann-1")
            .issueTime(inSeconds(0))
            .expirationTime(inSeconds(300))
            .claim("nonce", grant.get("nonce"))
            .claim("email", "ann@example.com")
            .claim("email_verified", true)
            .claim("groups", List.of("staff", "storage-admins"));
    claims.accept(ann);
    return ann.build();
  }

  private static void refuse(HttpExchange exchange, int status, String error, String description)
      throws IOException {
    answer(
        exchange,
        status,
        "{\"error\":\"%s\",\"error_description\":\"%s\"}".formatted(error, description));
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      // Saves the delay of a second small segment on a connection that stays open.
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(status, body.getBytes(UTF_8).length);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    gate.complete(null);
    server.stop(0);
  }
}
