package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server of an earlier release and one of this version, side by side and through the upgrade.
 * {@code SANDRIFT_PREVIOUS} is the class path of that release, such as {@code
 * /opt/sandrift-0.1.0/lib/*}; without it there is nothing to test. From 0.2 on, add {@code
 * -Dsandrift.replicas=true}.
 */
@EnabledIfEnvironmentVariable(named = "SANDRIFT_PREVIOUS", matches = ".+")
@Tag("S12")
@Timeout(900)
@Tag("long")
class RollingUpgradeIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final InitiatorOptions PATIENT =
      InitiatorOptions.DEFAULT.withTimeouts(
          Duration.ofSeconds(5), Duration.ofSeconds(20), PATIENCE, PATIENCE);

  @TempDir Path directory;

  @DisabledIfSystemProperty(
      named = "sandrift.replicas",
      matches = "true",
      disabledReason = "for 0.1")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void mixedVersionsServeAndMoveSessionsAndPartitionsMoveAfterTheUpgrade(boolean isOlderFirst)
      throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    List<String> current = ClassArchive.options();
    try (RunningCluster cluster = RunningCluster.empty(directory, "--peer-patience", "2m")) {
      Server first = cluster.joinFrom(isOlderFirst ? previous : current, "server-1");
      Server second = cluster.joinFrom(isOlderFirst ? current : previous, "server-2");
      Server older = isOlderFirst ? first : second;
      Server newer = isOlderFirst ? second : first;
      cluster.sandrift("policy", "set", "default", "round-robin");
      cluster.createVolume("v", 64L << 20);
      cluster.createVolume("w", 64L << 20);
      try (Initiator initiator = new Initiator(PATIENT);
          BlockDevice byOlder = initiator.open(DeviceUrl.parse(older.url("v")));
          BlockDevice byNewer = initiator.open(DeviceUrl.parse(newer.url("w")));
          VerifiedLoad one = VerifiedLoad.start(byOlder, 1);
          VerifiedLoad other = VerifiedLoad.start(byNewer, 2)) {
        for (Server to : List.of(newer, older, newer)) {
          move(cluster, "v", to);
          move(cluster, "w", to.equals(newer) ? older : newer);
          awaitMore(one, other);
        }
        Tool.Result refused = empty(older, newer);
        assertThat(refused.exitCode()).as(refused.output()).isNotZero();
        assertThat(refused.output()).contains("still to be upgraded: " + older.id());
        Tool.Result waits = empty(older, older);
        assertThat(waits.exitCode()).as(waits.output()).isZero();
        awaitPlan(cluster, newer, "has an older version than server " + newer.id());

        cluster.sandrift("server", "drain", older.id(), "--no-move-data", "--timeout", "180");
        assertThat(older.terminate()).isZero();
        assertThat(migratedMaps(cluster)).isEmpty();
        older.restartFrom(current);
        Awaitility.await().atMost(PATIENCE).until(() -> migratedMaps(cluster).size() == 2);
        cluster.sandrift("server", "undrain", older.id());
        awaitPlan(cluster, newer, "\"state\":\"done\"");
        awaitMore(one, other);
      }
    }
  }

  @DisabledIfSystemProperty(
      named = "sandrift.replicas",
      matches = "true",
      disabledReason = "for 0.1")
  @Test
  void anOlderServerThatComesLateRefusesAMigratedVolume() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(1, directory)) {
      cluster.createVolume("v", 64L << 20);
      Awaitility.await().atMost(PATIENCE).until(() -> migratedMaps(cluster).size() == 1);
      String before = cluster.get(cluster.server(1), "/v1/volumes/v/map");

      Server late =
          cluster.joinFrom(List.of("-cp", System.getenv("SANDRIFT_PREVIOUS")), "server-2");

      assertThat(late.output())
          .contains("a partition map has format 2, this version reads up to 1");
      assertThat(JSON.readTree(cluster.get(late, "/v1/volumes/v")).required("online").asBoolean())
          .isFalse();
      assertThat(cluster.get(cluster.server(1), "/v1/volumes/v/map")).isEqualTo(before);
    }
  }

  private static List<String> migratedMaps(RunningCluster cluster) {
    try (CuratorFramework zookeeper =
        Ensemble.at(cluster.zookeeper().getConnectString()).client(PATIENCE)) {
      zookeeper.start();
      return Znodes.children(zookeeper, ZooKeeperVolumeCatalog.MAPS);
    }
  }

  /** Moves all partitions off a server, as soon as that is allowed. */
  private static Tool.Result empty(Server leaving, Server by) throws Exception {
    return Sandrift.run("repartition", "run", "--remove", leaving.id(), "--admin", by.admin());
  }

  /**
   * Upgrades from any release. {@code -Dsandrift.replicas=true} uses two copies, which 0.1 lacks.
   */
  @Test
  void hostsWorkWhileOneServerAfterTheOtherIsUpgraded() throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    try (RunningCluster cluster = RunningCluster.empty(directory, "--peer-patience", "2m")) {
      List<Server> servers =
          List.of(cluster.joinFrom(previous, "server-1"), cluster.joinFrom(previous, "server-2"));
      boolean hasReplicas = Boolean.getBoolean("sandrift.replicas");
      cluster.createVolume(
          "v",
          hasReplicas
              ? Map.of("sizeBytes", 64 << 20, "replicas", 2)
              : Map.of("sizeBytes", 64 << 20));
      try (Initiator initiator = new Initiator(PATIENT);
          BlockDevice device = initiator.open(DeviceUrl.parse(servers.get(0).url("v")));
          VerifiedLoad load = VerifiedLoad.start(device, 1)) {
        for (Server server : servers) {
          awaitMore(load);
          assertThat(server.terminate()).isZero();
          server.restartFrom(ClassArchive.options());
          awaitMore(load);
          cluster.sandrift("volume", "list");
          cluster.sandrift("session", "list");
          cluster.sandrift("audit");
        }
      }
    }
  }

  @EnabledIfSystemProperty(named = "sandrift.replicas", matches = "true")
  @Test
  void aNewVolumeHasItsCopiesWhenItsCreationReturns() throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    try (RunningCluster cluster = RunningCluster.empty(directory)) {
      Server newer = cluster.joinFrom(ClassArchive.options(), "server-1");
      Server older = cluster.joinFrom(previous, "server-2");
      for (int i = 0; i < 6; i++) {
        cluster.createVolume("mixed-" + i, Map.of("sizeBytes", 4 << 20, "replicas", 2));
        assertThat(Sandrift.run("volume", "show", "mixed-" + i, "--admin", newer.admin()).output())
            .contains("2 copies in sync");
      }
      try (Initiator initiator = new Initiator(PATIENT);
          BlockDevice device = initiator.open(DeviceUrl.parse(older.url("mixed-0")));
          VerifiedLoad load = VerifiedLoad.start(device, 1)) {
        awaitMore(load);
        assertThat(older.terminate()).isZero();
        older.restartFrom(ClassArchive.options());
        awaitMore(load);
      }

      cluster.createVolume("upgraded", Map.of("sizeBytes", 4 << 20, "replicas", 2));

      // A partition that began with one copy needs three changes to get its second.
      assertThat(JSON.readTree(cluster.get(newer, "/v1/volumes/upgraded/map")).findValues("epoch"))
          .anyMatch(epoch -> epoch.asLong() <= 2);
    }
  }

  /** Waits until the only plan's description contains the text. */
  private static void awaitPlan(RunningCluster cluster, Server asked, String said) {
    Awaitility.await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              String all = "/v1/repartition/plans";
              String id = JSON.readTree(cluster.get(asked, all)).at("/plans/0/id").asText();
              JsonNode plan = JSON.readTree(cluster.get(asked, all + "/" + id));
              assertThat(plan.toString()).contains(said);
            });
  }

  private static void awaitMore(VerifiedLoad... loads) {
    for (VerifiedLoad load : loads) {
      long before = load.operations();
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> load.operations() > before + 200 || load.failure() != null);
      assertThat(load.failure()).isNull();
    }
  }

  private static void move(RunningCluster cluster, String volume, Server to) throws Exception {
    JsonNode session = session(cluster, volume);
    if (!session.path("server").asText().equals(to.id())) {
      cluster.sandrift("session", "move", session.path("id").asText(), "--to", to.id());
    }
  }

  /** The session that uses a volume, once it is the only one. */
  private static JsonNode session(RunningCluster cluster, String volume) {
    return Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () ->
                JSON.readTree(cluster.get(cluster.server(1), "/v1/sessions?volume=" + volume))
                    .path("sessions"),
            sessions -> sessions.size() == 1)
        .get(0);
  }
}
