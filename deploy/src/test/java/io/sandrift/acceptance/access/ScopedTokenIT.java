package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A token that is bound to a prefix and a quota, at a real server. */
@Tag("security")
@Tag("long")
class ScopedTokenIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final long MIB = 1 << 20;

  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static String token;
  private static String firstQuota;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(1, directory);
    firstQuota = cluster.get(cluster.server(1), "/v1/quota");
    cluster.createVolume("foreign", MIB);
    cluster.sandrift("snapshot", "create", "foreign:monday");
    token = user("k8s", "0");
    assertThat(create(token, "k8s-own", MIB).statusCode()).isEqualTo(201);
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void everyRouteButAFewRefusesTheToken() throws Exception {
    List<String> answered = new ArrayList<>();
    JsonNode paths =
        JSON.readTree(cluster.get(cluster.server(1), "/v1/openapi.json")).path("paths");
    for (Map.Entry<String, JsonNode> route : paths.properties()) {
      String path =
          route.getKey().replace("{snapshot}", "foreign:monday").replaceAll("\\{\\w+}", "foreign");
      for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
        if (route.getValue().has(method.toLowerCase(Locale.ROOT))
            && !send(token, method, path, Map.of()).body().contains("out-of-scope")) {
          answered.add(method + " " + route.getKey());
        }
      }
    }
    assertThat(answered)
        .filteredOn(
            route -> !route.matches("GET (/health.*|/v1|/v1/openapi.json)|\\w+ /v1/login/.*"))
        .containsExactlyInAnyOrder(
            "GET /v1/whoami",
            "GET /v1/quota",
            "GET /v1/volume-defaults",
            "GET /v1/parse/{kind}",
            "GET /v1/volumes",
            "POST /v1/volumes",
            "GET /v1/snapshots",
            "POST /v1/snapshots");
  }

  @Test
  void aServerThatHasJustStartedKnowsItsFreeSpace() throws Exception {
    assertThat(JSON.readTree(firstQuota).path("freeBytes").asLong()).isPositive();
  }

  @Test
  void listsShowOnlyItsOwn() throws Exception {
    assertThat(
            send(token, "POST", "/v1/snapshots", Map.of("names", List.of("k8s-own:one")))
                .statusCode())
        .isEqualTo(201);
    assertThat(send(token, "GET", "/v1/volumes", Map.of()).body())
        .contains("k8s-own")
        .doesNotContain("foreign");
    assertThat(send(token, "GET", "/v1/snapshots", Map.of()).body())
        .contains("k8s-own:one")
        .doesNotContain("foreign");
  }

  @Test
  void bodiesAndQueriesReachNoOtherVolume() throws Exception {
    assertThat(
            List.of(
                create(token, "other", MIB),
                send(
                    token,
                    "POST",
                    "/v1/volumes",
                    Map.of("name", "k8s-copy", "from", "foreign:monday")),
                send(
                    token,
                    "POST",
                    "/v1/snapshots",
                    Map.of("names", List.of("k8s-own:two", "foreign:two"))),
                send(token, "GET", "/v1/volumes/k8s-own/changes?since=foreign:monday", Map.of()),
                send(token, "GET", "/v1/snapshots?volume=foreign", Map.of())))
        .allSatisfy(answer -> assertThat(answer.body()).contains("out-of-scope"));
  }

  @Test
  void requestsAtOnceDoNotPassTheQuota() throws Exception {
    String limited = user("race", "3MiB");
    List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      answers.add(
          begin(limited, "POST", "/v1/volumes", Map.of("name", "race-" + i, "sizeBytes", MIB)));
    }
    assertThat(answers.stream().map(answer -> answer.join().statusCode()))
        .containsOnly(201, 403)
        .filteredOn(status -> status == 201)
        .hasSize(3);
  }

  @Test
  void growthNeedsQuota() throws Exception {
    String limited = user("grow", "1MiB");
    create(limited, "grow-a", MIB);
    Map<String, Long> larger = Map.of("sizeBytes", 2 * MIB);
    assertThat(send(limited, "PUT", "/v1/volumes/grow-a/size", larger).body())
        .contains("quota-exceeded");

    cluster.sandrift("user", "quota", "grow", "2MiB");
    assertThat(send(limited, "PUT", "/v1/volumes/grow-a/size", larger).statusCode()).isEqualTo(200);
  }

  @Test
  void snapshotsInTheTrashNeedQuotaToBeKept() throws Exception {
    String limited = user("keep", "1MiB");
    String id = JSON.readTree(create(limited, "keep-a", MIB).body()).path("id").asText();
    cluster.sandrift("snapshot", "create", "keep-a:one");
    send(limited, "DELETE", "/v1/volumes/keep-a?withSnapshots=true", Map.of());
    assertThat(create(limited, "keep-b", MIB).statusCode()).isEqualTo(201);

    String path = "/v1/volumes/keep-a~" + id.substring(0, 8) + "?keepSnapshots=true";
    assertThat(send(limited, "DELETE", path, Map.of()).body()).contains("quota-exceeded");
  }

  @Test
  void copiesThatAForeignCloneSharesCannotBeChanged() throws Exception {
    String own = user("base", "0");
    create(own, "base-a", MIB);
    cluster.sandrift("volume", "create", "derived", "--from", "base-a");

    assertThat(send(own, "PATCH", "/v1/volumes/base-a", Map.of("replicas", 2)).body())
        .contains("out-of-scope")
        .doesNotContain("derived");
  }

  @Test
  void aRotatedTokenKeepsItsScope() throws Exception {
    user("turn", "0");
    String rotated =
        JSON.readTree(cluster.sandrift("user", "rotate", "turn", "-o", "json"))
            .path("token")
            .asText();
    assertThat(send(rotated, "GET", "/v1/volumes/foreign", Map.of()).body())
        .contains("out-of-scope");
  }

  @Test
  void aPrefixInsideAnotherIsRefused() throws Exception {
    Map<String, String> inner = Map.of("name", "inner", "role", "admin", "prefix", "k8s-b-");
    assertThat(cluster.send(cluster.server(1), "POST", "/v1/users", inner).get().body())
        .contains("prefixes-overlap");
  }

  private static String user(String name, String quota) throws Exception {
    return JSON.readTree(
            cluster.sandrift(
                "user",
                "create",
                name,
                "--role",
                "admin",
                "--prefix",
                name + "-",
                "--quota",
                quota,
                "-o",
                "json"))
        .path("token")
        .asText();
  }

  private static HttpResponse<String> create(String by, String name, long bytes) throws Exception {
    return send(by, "POST", "/v1/volumes", Map.of("name", name, "sizeBytes", bytes));
  }

  private static HttpResponse<String> send(String by, String method, String path, Object body)
      throws Exception {
    return begin(by, method, path, body).get(60, TimeUnit.SECONDS);
  }

  private static CompletableFuture<HttpResponse<String>> begin(
      String by, String method, String path, Object body) throws Exception {
    return HTTP.sendAsync(
        HttpRequest.newBuilder(URI.create("http://" + cluster.server(1).admin() + path))
            .header("Authorization", "Bearer " + by)
            .header("Content-Type", "application/json")
            .method(
                method,
                method.equals("GET")
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
