package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds, moves and removes one volume's replicas while it is written and read. Each test continues
 * from the previous test.
 */
@Tag("S12")
@Tag("S3")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ReplicaPlacementIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long BYTES = 24 << 20;
  private static final int PARTITIONS = 6;

  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static VerifiedLoad load;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(3, directory, "--replication-rebuild-after", "1s");
    cluster.createSingleCopy("v", BYTES, PARTITIONS);
    Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
    load =
        VerifiedLoad.mixed(
            initiator, initiator.open(DeviceUrl.parse(cluster.server(1).url("v"))), BYTES);
    load.awaitSteps(1);
  }

  @AfterEach
  void theLoadProceeds() throws Exception {
    load.awaitSteps(1);
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster servers = cluster;
        VerifiedLoad ended = load) {
      ended.verify();
    }
  }

  @Test
  @Order(1)
  void aVolumeGrowsToThreeReplicas() throws Exception {
    keep(3);
  }

  @Test
  @Order(2)
  void aServerThatIsNeededForThreeReplicasIsNotRemoved() throws Exception {
    assertThat(send("POST", "/v1/servers/server-3/remove", "{}").body())
        .contains("sandrift volume replicas v 2");
  }

  @Test
  @Order(3)
  void theVolumeShrinksToTwoReplicas() throws Exception {
    keep(2);
  }

  @Test
  @Order(4)
  void aServerIsEmptiedByAPlanThatIsSlowAndPausedAtFirst() throws Exception {
    String plan =
        "/v1/repartition/plans/"
            + post("/v1/repartition/plans", "{\"remove\":[\"server-3\"],\"bytesPerSecond\":100000}")
                .path("id")
                .asText();
    eventually(
        () -> assertThat(cluster.get(cluster.server(1), plan)).contains("' from server-3 to"));
    post(plan + "/pause", "{}");
    awaitPlacement(2, "server-1", "server-2", "server-3");

    send("PUT", plan + "/rate", "{\"bytesPerSecond\":0}");
    post(plan + "/resume", "{}");
    eventually(() -> assertThat(get(plan).path("state").asText()).isEqualTo("done"));
    awaitPlacement(2, "server-1", "server-2");
  }

  @Test
  @Order(5)
  void theReplicasOfAServerThatStaysDownAreRebuiltElsewhere() throws Exception {
    cluster.server(2).stop();
    awaitPlacement(2, "server-1", "server-3");
  }

  @Test
  @Order(6)
  void theVolumeShrinksToOneReplica() throws Exception {
    keep(1);
  }

  private static void keep(int replicas) throws Exception {
    HttpResponse<String> answer = send("PATCH", "/v1/volumes/v", "{\"replicas\":" + replicas + "}");
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    awaitPlacement(
        replicas,
        cluster.servers().stream()
            .filter(RunningCluster.Server::isAlive)
            .map(RunningCluster.Server::id)
            .toArray(String[]::new));
  }

  /**
   * Waits until each partition has the given number of replicas, all in sync, and exactly these
   * servers hold them.
   */
  private static void awaitPlacement(int replicas, String... servers) {
    eventually(
        () -> {
          Set<String> holders = new HashSet<>();
          for (JsonNode partition : get("/v1/volumes/v/map").path("partitions")) {
            assertThat(partition.path("replicas"))
                .as("%s", partition)
                .hasSize(replicas)
                .hasSameSizeAs(partition.path("inSync"));
            partition.path("replicas").forEach(server -> holders.add(server.asText()));
          }
          assertThat(holders).containsExactlyInAnyOrder(servers);
        });
  }

  private static void eventually(ThrowingRunnable assertion) {
    try {
      await().atMost(TIMEOUT).untilAsserted(assertion);
    } catch (ConditionTimeoutException e) {
      cluster.servers().forEach(server -> System.out.println(server.output()));
      throw e;
    }
  }

  private static JsonNode get(String path) throws Exception {
    return JSON.readTree(cluster.get(cluster.server(1), path));
  }

  private static JsonNode post(String path, String body) throws Exception {
    HttpResponse<String> answer = send("POST", path, body);
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
    return JSON.readTree(answer.body());
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + cluster.server(1).admin() + path))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
