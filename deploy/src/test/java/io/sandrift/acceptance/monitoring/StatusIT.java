package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators and orchestrators are told before they stop a server. */
@Tag("S11")
@Tag("long")
class StatusIT {

  private static final Duration SOON = Duration.ofSeconds(90);

  private static RunningCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = RunningCluster.startCuttable(3, directory, "--zookeeper-session-timeout", "40s");
    cluster.createVolume("db", Map.of("sizeBytes", 8 << 20, "partitions", 8, "replicas", 2));
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @BeforeEach
  void awaitHealth() {
    cluster.awaitOutput("cluster status", "Health: ok", SOON);
    cluster.servers().forEach(server -> awaitReadiness(server, 200));
  }

  /** Its connection stays open, so the server can't tell that it misses changes. */
  @Test
  void aServerThatHearsNothingFromZooKeeperConfirmsNothing() throws Exception {
    Server deaf = cluster.server(1);
    cluster.wayToZooKeeper(1).stall("");
    try {
      var status = cluster.send(deaf, "GET", "/v1/cluster", null);
      var dependants = cluster.send(deaf, "GET", "/v1/servers/server-2", null);
      var ready = cluster.send(deaf, "GET", "/health/ready", null);

      JsonNode answer = new ObjectMapper().readTree(status.get().body());
      assertThat(answer.path("health").asText()).isNotEqualTo("ok");
      assertThat(answer.at("/volumes/whole")).isEmpty();
      assertThat(answer.at("/volumes/unconfirmed/0").asText()).isEqualTo("db");
      assertThat(dependants.get().statusCode()).isEqualTo(503);
      assertThat(ready.get().statusCode()).isEqualTo(503);
    } finally {
      cluster.wayToZooKeeper(1).repair();
    }
  }

  @Test
  void aRestartedServerIsNotReadyUntilItsCopiesAreInSync() throws Exception {
    Server restarted = cluster.server(2);
    restarted.stop();
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice db = initiator.open(DeviceUrl.parse(cluster.server(1).url("db")))) {
      db.write(0, ByteBuffer.wrap("x".repeat(8 << 20).getBytes(StandardCharsets.US_ASCII)));
    }
    // Without these links, its copies can't catch up.
    cluster.cutLink(2, 1);
    cluster.cutLink(2, 3);
    try {
      restarted.restart();
      assertThat(probe(restarted).statusCode()).isEqualTo(503);
    } finally {
      cluster.repairLink(2, 1);
      cluster.repairLink(2, 3);
    }
    awaitReadiness(restarted, 200);
    assertThat(cluster.get(restarted, "/v1/volumes/db")).containsPattern("\"state\" *: *\"whole\"");
  }

  @Test
  void aUserMayBeAnEmailAddressWithARoleInAnyCase() {
    Sandrift.runHere(cluster.liveAdmin(), 0, "user create ann+ops@example.com --role Operator");
    cluster.awaitOutput("user list", "ann\\+ops@example.com +operator", SOON);
    Sandrift.runHere(cluster.liveAdmin(), 0, "user delete ann+ops@example.com");
  }

  private static void awaitReadiness(Server server, int code) {
    await()
        .atMost(SOON)
        .untilAsserted(() -> assertThat(probe(server).statusCode()).isEqualTo(code));
  }

  private static HttpResponse<String> probe(Server server) throws Exception {
    return cluster.send(server, "GET", "/health/ready", null).get();
  }
}
