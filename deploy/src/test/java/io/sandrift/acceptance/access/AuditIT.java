package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The audit log says who has asked for a change, and which volumes it concerns. */
@Tag("security")
@Timeout(240)
@Tag("long")
class AuditIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  /**
   * The variables and fields with text that name no volume; some only in one resource. Every other
   * one must reach the log. An endpoint that finds a volume by an id calls {@code
   * Exchange.concerns}.
   */
  private static final Set<String> OTHER_TEXTS =
      Set.of(
          """
          disks:name ensemble:name notifications:from notifications:name recovery:from users:name
          notifications:secretHeaders sso:deviceClientId sso:secretMethod
          sso:claim sso:clientId sso:clientSecret sso:ids sso:issuer sso:redirects sso:scopes
          accessKeyId add alert asOf authority backup burst cacheMode channel diskClass
          encryptionSecret endpoint every fingerprint host id immutableFor initiator initiators
          isOff label locality network password paths policy preferred prefix reason region remove
          secret secretAccessKey secretUrl server service serviceClass silence smtp source target to
          url user verifyEvery olderThan compression
          mirrors:name pairs:name address addresses mirror pair point replaces suffix through token"""
              .split("\\s+"));

  @TempDir static Path directory;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(1, directory);
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aRefusalOnAnyRouteNamesItsUserAndVolumes() throws Exception {
    String token =
        JSON.readTree(cluster.sandrift("user", "create", "ann", "--role", "viewer", "-o", "json"))
            .path("token")
            .asText();
    JsonNode api = get("/v1/openapi.json");
    SoftAssertions softly = new SoftAssertions();

    for (var path : api.path("paths").properties()) {
      for (String method : List.of("post", "put", "patch", "delete")) {
        // The steps of a sign-in have no user yet; only their result is audited.
        if (path.getValue().has(method) && !path.getKey().startsWith("/v1/login/")) {
          Request request = new Request(api, method, path.getKey());
          JsonNode entry = request.send(token);
          String route = method + " " + path.getKey();
          softly.assertThat(entry.path("user").asText()).as(route).isEqualTo("ann");
          softly
              .assertThat(entry.path("volumes").valueStream().map(JsonNode::asText).toList())
              .as(route)
              .containsExactlyInAnyOrderElementsOf(request.volumes);
        }
      }
    }

    softly.assertAll();
  }

  @Test
  void aGroupIsFoundAlthoughItsBodyIsStoredCutShort() throws Exception {
    List<String> names = IntStream.range(0, 30).mapToObj(i -> "v".repeat(50) + i + ":s").toList();

    cluster
        .send(
            cluster.server(1),
            "POST",
            "/v1/snapshots",
            JSON.createObjectNode().putPOJO("names", names))
        .get();

    assertThat(actions("v".repeat(50) + 29)).containsExactly("POST /v1/snapshots");
  }

  @Test
  void aDisconnectionNamesTheSessionsVolume() throws Exception {
    cluster.createVolume("used", 1 << 20);
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk = initiator.open(DeviceUrl.parse(cluster.server(1).url("used")))) {
      disk.flush();
      JsonNode session =
          await()
              .atMost(TIMEOUT)
              .until(() -> get("/v1/sessions").at("/sessions/0"), JsonNode::isObject);

      cluster.sandrift("session", "disconnect", session.path("id").asText());
    }

    assertThat(actions("used")).contains("POST /v1/sessions/{id}/disconnect");
  }

  @Test
  void emptyingTheTrashNamesWhatItHad() throws Exception {
    cluster.createVolume("old", 1 << 20);
    cluster.sandrift("volume", "delete", "old", "--yes");

    cluster.send(cluster.server(1), "DELETE", "/v1/trash", null).get();

    assertThat(actions("old")).contains("DELETE /v1/trash");
  }

  private static List<String> actions(String volume) throws Exception {
    return get("/v1/audit?volume=" + volume).findValuesAsText("action");
  }

  private static JsonNode get(String path) throws Exception {
    return JSON.readTree(cluster.get(cluster.server(1), path));
  }

  /** A request that has a different word in each variable and text field of its route. */
  private static final class Request {
    private final List<String> volumes = new ArrayList<>();
    private final ObjectNode body = JSON.createObjectNode();
    private final JsonNode api;
    private final String method;
    private final String route;
    private final String path;

    Request(JsonNode api, String method, String route) {
      this.api = api;
      this.method = method.toUpperCase(Locale.ROOT);
      this.route = route;
      this.path = VARIABLE.matcher(route).replaceAll(found -> word("path", found.group(1)));
      fill(
          api.path("paths")
              .path(route)
              .path(method)
              .at("/requestBody/content/application~1json/schema"));
    }

    private void fill(JsonNode reference) {
      JsonNode schema = resolved(reference);
      List.of("allOf", "oneOf").forEach(parts -> schema.path(parts).forEach(this::fill));
      for (var field : schema.path("properties").properties()) {
        String name = field.getKey();
        if (isText(field.getValue())) {
          body.put(name, word("body", name));
        } else if (isText(resolved(field.getValue()).path("items"))) {
          body.putArray(name).add(word("body", name));
        }
      }
    }

    private boolean isText(JsonNode schema) {
      return resolved(schema).path("type").toString().contains("string")
          && !resolved(schema).has("enum");
    }

    private JsonNode resolved(JsonNode schema) {
      return schema.has("$ref") ? api.at(schema.path("$ref").asText().substring(1)) : schema;
    }

    private String word(String place, String name) {
      String word = place + "-" + name.toLowerCase(Locale.ROOT);
      if (!OTHER_TEXTS.contains(name)
          && Pattern.compile("/")
              .splitAsStream(route)
              .noneMatch(part -> OTHER_TEXTS.contains(part + ":" + name))) {
        volumes.add(word);
      }
      return word;
    }

    /** Returns the request's entry in the log. */
    JsonNode send(String token) throws Exception {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + cluster.liveAdmin() + path))
              .timeout(TIMEOUT)
              .header("Authorization", "Bearer " + token)
              .header("Content-Type", "application/json")
              .method(method, BodyPublishers.ofString(body.toString()))
              .build();
      assertThat(HTTP.send(request, BodyHandlers.discarding()).statusCode())
          .as(route)
          .isBetween(400, 499);
      JsonNode entry = get("/v1/audit?limit=1").at("/entries/0");
      assertThat(entry.path("action").asText()).isEqualTo(method + " " + route);
      return entry;
    }
  }
}
