package io.sandrift.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.server.admin.cluster.UsersResource;
import io.sandrift.server.admin.http.connection.RequestLimits;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditQuery;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.api.ApiRequest;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the admin API's guarantees in docs/tasks/security.md. */
@Tag("security")
@Timeout(120)
@Tag("gate")
class AdminSecurityTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FIRST = "a-token-that-the-settings-give";
  private static final AuditQuery LAST = AuditQuery.newest(1, AuditKind.CHANGE);
  private static final Instant NOW = Instant.parse("2026-11-21T00:00:00Z");

  @TempDir private Path directory;

  private final FakeUsers users = new FakeUsers();
  private final AtomicInteger pokes = new AtomicInteger();
  private final HttpClient http = HttpClient.newHttpClient();
  private volatile Instant now = NOW;
  private AdminServer server;
  private AuditLog audit;

  /** A resource with a route each for viewers, operators and admins. */
  private final class Thing implements AdminResource {
    @Override
    public void routes(AdminRoutes routes) {
      // Pages needn't be described, which leaves only POST and DELETE to be.
      routes
          .page("/look", Role.VIEWER, exchange -> exchange.answer(count()))
          .post("/poke", Role.OPERATOR, this::poke)
          .delete("/poke", Role.ADMIN, exchange -> exchange.done())
          .events("/stream", Role.VIEWER, exchange -> stream -> stream.send("hello", "you"));
    }

    private void poke(Exchange exchange) {
      exchange.optionalBody(Poke.class);
      pokes.incrementAndGet();
      exchange.answer(count());
    }

    private Count count() {
      return new Count(pokes.get());
    }
  }

  @BeforeEach
  void start() throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    audit = new AuditLog(directory.resolve("audit"));
    server =
        new AdminServer(
            new InetSocketAddress(loopback, 0),
            null,
            new RequestAuthenticator(
                loopback, true, users, SignInTokens.NONE, FIRST, null, () -> now),
            new MutationHandler(audit::record, "alpha", InstantSource.fixed(NOW)),
            RequestLimits.DEFAULTS,
            List.of(new Thing(), new UsersResource(users, () -> now)));
    server.start();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void callerWithoutATokenIsToldHowToAuthenticate() throws Exception {
    HttpResponse<String> response = send("GET", "/look", null, null);
    assertThat(response.statusCode()).isEqualTo(401);
    assertThat(response.headers().firstValue("WWW-Authenticate").orElse("")).contains("Bearer");
    assertThat(detail(response)).contains("SANDRIFT_TOKEN");
  }

  @ParameterizedTest
  @CsvSource({
    "viewer,   GET,    /look, 200",
    "viewer,   POST,   /poke, 403",
    "viewer,   DELETE, /poke, 403",
    "viewer,   GET,    /v1/users, 403",
    "operator, GET,    /look, 200",
    "operator, POST,   /poke, 200",
    "operator, DELETE, /poke, 403",
    "admin,    DELETE, /poke, 204",
    "admin,    GET,    /v1/users, 200"
  })
  void eachRoleIsLimitedToItsRoutes(String role, String method, String path, int status)
      throws Exception {
    assertThat(send(method, path, create("ann", role), null).statusCode()).isEqualTo(status);
  }

  @Test
  void aTokenIsKeptOnlyAsItsHash() throws Exception {
    String token = create("ann", "viewer");
    assertThat(token).startsWith("sdt_").hasSizeGreaterThan(40);
    assertThat(users.list().get(0).tokenHash()).doesNotContain(token);
    assertThat(send("GET", "/v1/users", FIRST, null).body()).doesNotContain(token);
    assertThat(Files.readString(directory.resolve("audit/audit.jsonl"))).doesNotContain(token);
  }

  @Test
  void aRotatedTokenIsWorthless() throws Exception {
    String old = create("ann", "viewer");
    String fresh =
        JSON.readTree(send("POST", "/v1/users/ann/token", FIRST, "{}").body())
            .path("token")
            .asText();
    assertThat(send("GET", "/look", old, null).statusCode()).isEqualTo(401);
    assertThat(send("GET", "/look", fresh, null).statusCode()).isEqualTo(200);
  }

  @Test
  void aTokenWorksUntilItExpires() throws Exception {
    String token = expiring(60);
    assertThat(send("GET", "/look", token, null).statusCode()).isEqualTo(200);
    now = NOW.plusSeconds(60);
    assertThat(detail(send("GET", "/look", token, null))).contains("expired", "user rotate ann");
  }

  @Test
  void anExpiredTokenIsRefusedWhileItIsBeingDeleted() throws Exception {
    String token = expiring(60);
    now = NOW.plusSeconds(100);
    users.afterLookup = () -> users.remove("ann");

    assertThat(send("GET", "/look", token, null).statusCode()).isEqualTo(401);
  }

  @Test
  void aNewTokenLastsAsLongAsTheOldOne() throws Exception {
    expiring(60);
    now = NOW.plusSeconds(100);
    send("POST", "/v1/users/ann/token", FIRST, null);
    assertThat(users.list().get(0).expires()).isEqualTo(NOW.plusSeconds(160));
  }

  @Test
  void aStreamEndsWhenItsTokenExpires() throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/stream"))
            .headers("Accept", "text/event-stream", "Authorization", "Bearer " + expiring(1))
            .build();
    assertThat(
            http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .get(40, TimeUnit.SECONDS)
                .statusCode())
        .isEqualTo(200);
  }

  private String expiring(int seconds) throws Exception {
    String user = "{\"name\":\"ann\",\"role\":\"viewer\",\"expiresInSeconds\":" + seconds + "}";
    return JSON.readTree(send("POST", "/v1/users", FIRST, user).body()).path("token").asText();
  }

  @Test
  void aWrongTokenIsWrittenDownAsARefusedLogin() throws Exception {
    send("GET", "/look", "hush-hush-hush-hush-hush", null);
    assertThat(audit.newest(AuditQuery.newest(9, AuditKind.LOGIN)).toString())
        .contains("login to the admin API refused")
        .doesNotContain("hush");
  }

  @Test
  void aDeletedUsersTokenIsWorthless() throws Exception {
    String token = create("ann", "viewer");
    assertThat(send("DELETE", "/v1/users/ann", FIRST, null).statusCode()).isEqualTo(204);
    assertThat(send("GET", "/look", token, null).statusCode()).isEqualTo(401);
  }

  @Test
  void aStreamEndsWithTheTokenThatItWasOpenedWith() throws Exception {
    String token = create("ann", "viewer");
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(40_000);
      socket
          .getOutputStream()
          .write(
              ("GET /stream HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n"
                      + "Authorization: Bearer "
                      + token
                      + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      assertThat(in.readLine()).contains("200");
      send("DELETE", "/v1/users/ann", FIRST, null);
      while (in.readLine() != null) {
        // What the server still says; the test's time limit ends a stream that stays open.
      }
    }
  }

  @Test
  void streamsHoldNoThreadAndHaveALimit() throws Exception {
    List<Socket> viewers = new ArrayList<>();
    try {
      // Four times as many as there are threads; none of them reads more than the first line.
      for (int i = 0;
          i < RequestAuthenticator.MAX_STREAMS / RequestAuthenticator.MAX_STREAMS_OF_USER;
          i++) {
        watch(create("viewer-" + i, "viewer"), RequestAuthenticator.MAX_STREAMS_OF_USER, viewers);
      }
      String another = create("ann", "viewer");
      assertThat(send("GET", "/look", another, null).statusCode()).isEqualTo(200);
      HttpResponse<String> refused = send("GET", "/stream", another, null);
      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(detail(refused)).contains("streams of events are open");
    } finally {
      for (Socket viewer : viewers) {
        viewer.close();
      }
    }
  }

  @Test
  void oneUserCannotTakeAllStreams() throws Exception {
    String greedy = create("greedy", "viewer");
    List<Socket> viewers = new ArrayList<>();
    try {
      watch(greedy, RequestAuthenticator.MAX_STREAMS_OF_USER, viewers);
      HttpResponse<String> refused = send("GET", "/stream", greedy, null);
      assertThat(refused.statusCode()).isEqualTo(429);
      assertThat(detail(refused)).contains("'greedy' has 16 streams");
      watch(create("ann", "viewer"), 1, viewers);
    } finally {
      for (Socket viewer : viewers) {
        viewer.close();
      }
    }
  }

  /** Opens streams of events. */
  private void watch(String token, int streams, List<Socket> viewers) throws Exception {
    for (int i = 0; i < streams; i++) {
      Socket viewer = new Socket("127.0.0.1", server.port());
      viewers.add(viewer);
      viewer.setSoTimeout(40_000);
      viewer
          .getOutputStream()
          .write(
              ("GET /stream HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
                      + token
                      + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(
              new BufferedReader(
                      new InputStreamReader(viewer.getInputStream(), StandardCharsets.US_ASCII))
                  .readLine())
          .contains("200");
    }
  }

  @Test
  void guessingTokensIsStopped() throws Exception {
    List<Integer> answers = new ArrayList<>();
    for (int i = 0; i <= RequestAuthenticator.MAX_FAILURES; i++) {
      answers.add(send("GET", "/look", "wrong-" + i, null).statusCode());
    }
    assertThat(answers).startsWith(401).endsWith(429);
  }

  @Test
  void validTokenIsAcceptedFromABlockedAddress() throws Exception {
    String token = create("ann", "viewer");
    for (int i = 0; i <= RequestAuthenticator.MAX_FAILURES; i++) {
      send("GET", "/look", "wrong-" + i, null);
    }
    assertThat(send("GET", "/look", token, null).statusCode()).isEqualTo(200);
  }

  @Test
  void theMethodCannotBeOverridden() throws Exception {
    String viewer = create("ann", "viewer");
    HttpResponse<String> response =
        http.send(
            request("/poke", viewer).header("X-HTTP-Method-Override", "DELETE").GET().build(),
            BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource({"Origin, http://evil.example", "Origin, null", "Sec-Fetch-Site, cross-site"})
  void anotherSitesPageChangesNothing(String header, String value) throws Exception {
    HttpResponse<String> response =
        http.send(
            request("/poke", create("ann", "operator"))
                .header(header, value)
                .POST(BodyPublishers.noBody())
                .build(),
            BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(403);
    assertThat(pokes).hasValue(0);
    assertThat(audit.newest(LAST).get(0).path("detail").asText()).contains("another site's page");
  }

  @Test
  void dnsRebindingChangesNothingAndIsAudited() throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    try (AdminServer open =
            new AdminServer(
                new InetSocketAddress(loopback, 0),
                null,
                new RequestAuthenticator(
                    loopback,
                    false,
                    users,
                    SignInTokens.NONE,
                    null,
                    null,
                    InstantSource.fixed(NOW)),
                new MutationHandler(audit::record, "alpha", InstantSource.fixed(NOW)),
                RequestLimits.DEFAULTS,
                List.of(new Thing()));
        Socket socket = new Socket()) {
      open.start();
      socket.connect(new InetSocketAddress(loopback, open.port()));
      socket.setSoTimeout(40_000);
      String request =
          "POST /poke HTTP/1.1\r\nHost: evil.example\r\nOrigin: http://evil.example\r\n"
              + "Content-Length: 0\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertThat(answer).startsWith("HTTP/1.1 421");
    }
    assertThat(pokes).hasValue(0);
    assertThat(audit.newest(AuditQuery.newest(10, AuditKind.CHANGE)))
        .extracting(entry -> entry.path("status").asInt())
        .containsExactly(421);
  }

  @Test
  void aParameterThatARouteDoesNotTakeIsRefusedWithoutTheRoutesHelp() throws Exception {
    HttpResponse<String> response =
        send("POST", "/poke?forec=true", create("ann", "operator"), "{}");
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(detail(response)).contains("'forec'", "expected only x");
    assertThat(pokes).hasValue(0);
  }

  @Test
  void aRepeatedRequestWithItsKeyIsCarriedOutOnce() throws Exception {
    String token = create("ann", "operator");
    HttpResponse<String> first = poke(token, "key-1", "{\"why\":\"a\"}");
    HttpResponse<String> again = poke(token, "key-1", "{\"why\":\"a\"}");
    assertThat(pokes).hasValue(1);
    assertThat(again.body()).isEqualTo(first.body());
    assertThat(again.headers().firstValue("Idempotency-Replayed")).contains("true");
  }

  @Test
  void aKeyIsForOneRequest() throws Exception {
    String token = create("ann", "operator");
    poke(token, "key-1", "{\"why\":\"a\"}");
    assertThat(poke(token, "key-1", "{\"why\":\"b\"}").statusCode()).isEqualTo(422);
    assertThat(pokes).hasValue(1);
  }

  @Test
  void everyChangeIsWrittenDownWithWhoAskedAndWithoutSecrets() throws Exception {
    String token = create("ann", "operator");
    send("POST", "/poke?x=1", token, "{\"why\":\"because\",\"secret\":\"hush-hush\"}");
    JsonNode entry = audit.newest(LAST).get(0);
    assertThat(entry.path("user").asText()).isEqualTo("ann");
    assertThat(entry.path("request").asText()).isEqualTo("POST /poke?x=1");
    assertThat(entry.path("status").asInt()).isEqualTo(200);
    assertThat(entry.path("body").asText()).contains("because").doesNotContain("hush");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"secret\":hush-hush}",
        "{\"secret\":hush}",
        "{\"secret\":\"hush-hush",
        "{\"secret\":'hush-hush'}",
        "{\"secret\":\"a\"} hush",
        "{\"hush\":1,\"hush\":2}",
        "{\"hush-hush\":\"why\"}",
        "hush-hush",
        "\"hush-hush\""
      })
  void noErrorQuotesABodyThatMayHaveASecret(String body) throws Exception {
    HttpResponse<String> refused = send("POST", "/poke", create("ann", "operator"), body);
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).doesNotContain("hush");
    assertThat(audit.newest(LAST).get(0).toString()).contains("POST /poke").doesNotContain("hush");
  }

  @Test
  void aSecretInAQueryIsNotWrittenDown() throws Exception {
    send("POST", "/poke?secret=hush&x=1", create("ann", "operator"), "{}");
    assertThat(audit.newest(LAST).get(0).path("request").asText())
        .isEqualTo("POST /poke?secret=(hidden)&x=1");
  }

  @Test
  void aRefusedChangeIsWrittenDown() throws Exception {
    send("DELETE", "/poke", create("ann", "viewer"), null);
    JsonNode entry = audit.newest(LAST).get(0);
    assertThat(entry.path("status").asInt()).isEqualTo(403);
    assertThat(entry.path("detail").asText()).contains("'ann' is viewer");
  }

  @Test
  void auditLogIsPrivateAndBounded() throws Exception {
    AuditLog small = new AuditLog(directory.resolve("small"), 200);
    for (int i = 0; i < 40; i++) {
      small.record(entry("ann", "POST /" + i, 200));
    }
    try (var files = Files.list(directory.resolve("small"))) {
      assertThat(files.toList())
          .hasSize(AuditTrail.FILES)
          .allSatisfy(
              file ->
                  assertThat(Files.getPosixFilePermissions(file))
                      .isEqualTo(PosixFilePermissions.fromString("rw-------")));
    }
    assertThat(
            new AuditLog(directory.resolve("small"), 200)
                .newest(LAST)
                .get(0)
                .path("request")
                .asText())
        .isEqualTo("POST /39");
  }

  @Test
  void onlyAFewUnauthenticatedRequestsAMinuteAreAuditedInShortForm() throws Exception {
    for (int i = 0; i < 3 * MutationHandler.MAX_UNAUTHENTICATED_PER_MINUTE; i++) {
      send("POST", "/poke?" + "x".repeat(4000), null, "{}");
    }
    List<JsonNode> entries = audit.newest(AuditQuery.newest(1000, AuditKind.CHANGE));
    assertThat(entries)
        .hasSize(MutationHandler.MAX_UNAUTHENTICATED_PER_MINUTE)
        .allSatisfy(entry -> assertThat(entry.toString()).hasSizeLessThan(1000));
    assertThat(entries.get(0).path("detail").asText()).contains("aren't recorded");
  }

  @Test
  void unauthenticatedRequestsDoNotPushUsersOutOfTheAuditLog() throws Exception {
    Path place = directory.resolve("strangers");
    AuditLog small = new AuditLog(place, 200);
    small.record(entry("ann", "POST /ann", 200));
    for (int i = 0; i <= 1000; i++) {
      small.record(entry("", "POST /" + i, 401));
    }
    for (AuditLog log : List.of(small, new AuditLog(place, 200))) {
      for (int limit : new int[] {1, 10, 1000}) {
        assertThat(log.newest(AuditQuery.newest(limit, AuditKind.CHANGE)))
            .extracting(each -> each.path("request").asText())
            .contains("POST /ann")
            .hasSizeLessThanOrEqualTo(1 + limit / AuditQuery.ENTRIES_PER_REFUSAL);
      }
    }
  }

  @Test
  void bodyOfAnUnauthenticatedRequestIsNotRead() throws Exception {
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(40_000);
      // No body follows, so a server that waited for it would never answer.
      String head = "POST /poke HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000000\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      assertThat(in.readLine()).contains("401");
    }
  }

  @Test
  void aBodyThatIsTooLongForItsRequestIsRefusedBeforeItIsRead() throws Exception {
    String token = create("ann", "operator");
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(40_000);
      String head =
          "POST /poke HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: one\r\nAuthorization: Bearer "
              + token
              + "\r\nContent-Length: 1000000\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      assertThat(in.readLine()).contains("413");
    }
  }

  private static AuditEntry entry(String user, String request, int status) {
    return new AuditEntry(
        NOW,
        "alpha",
        new Caller(user, Role.ADMIN, "127.0.0.1"),
        Trace.NONE,
        request,
        "",
        request,
        "",
        List.of(),
        status,
        "",
        null);
  }

  private HttpResponse<String> poke(String token, String key, String body) throws Exception {
    return http.send(
        request("/poke", token)
            .header("Idempotency-Key", key)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private String create(String name, String role) throws Exception {
    HttpResponse<String> response =
        send("POST", "/v1/users", FIRST, "{\"name\":\"" + name + "\",\"role\":\"" + role + "\"}");
    assertThat(response.statusCode()).isEqualTo(201);
    return JSON.readTree(response.body()).path("token").asText();
  }

  private HttpResponse<String> send(String method, String path, String token, String body)
      throws Exception {
    return http.send(
        request(path, token)
            .header("Content-Type", "application/json")
            .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path, String token) {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(Duration.ofSeconds(60));
    return token == null ? builder : builder.header("Authorization", "Bearer " + token);
  }

  private static String detail(HttpResponse<String> response) throws Exception {
    return JSON.readTree(response.body()).path("detail").asText();
  }

  record Count(int pokes) {}

  public record Poke(@Nullable String why, @Nullable String secret) implements ApiRequest {}
}
