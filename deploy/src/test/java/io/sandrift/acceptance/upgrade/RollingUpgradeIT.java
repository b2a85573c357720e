package io.sandrift.acceptance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server of the previous release and one of this version, side by side and through the upgrade.
 * {@code SANDRIFT_PREVIOUS} is the class path of that release, such as {@code
 * /opt/sandrift-0.8.0/lib/*}; without it there is nothing to test.
 */
@EnabledIfEnvironmentVariable(named = "SANDRIFT_PREVIOUS", matches = ".+")
@Tag("S12")
@Timeout(900)
@Tag("long")
class RollingUpgradeIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final InitiatorOptions PATIENT =
      InitiatorOptions.DEFAULT.withTimeouts(
          Duration.ofSeconds(5), Duration.ofSeconds(20), TIMEOUT, TIMEOUT);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void mixedVersionsServeAndMoveSessionsAndPartitions(boolean isOlderFirst) throws Exception {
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
        cluster.sandrift("server", "drain", older.id(), "--timeout", "180");
        awaitMore(one, other);
      }
    }
  }

  @Test
  void hostsWorkWhileOneServerAfterTheOtherIsUpgraded() throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    try (RunningCluster cluster = RunningCluster.empty(directory, "--peer-patience", "2m")) {
      List<Server> servers =
          List.of(cluster.joinFrom(previous, "server-1"), cluster.joinFrom(previous, "server-2"));
      cluster.createVolume("v", Map.of("sizeBytes", 64 << 20, "replicas", 2));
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

  @Test
  void aNewFormatOfTheAuditLogWaitsForTheLastServer() throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    try (RunningCluster cluster = RunningCluster.empty(directory)) {
      Server newer = cluster.joinFrom(ClassArchive.options(), "server-1");
      Server older = cluster.joinFrom(previous, "server-2");
      String url = " --audit-webhook http://" + Ports.nextAddress() + "/v1/logs";
      Sandrift.runHere(older.admin(), 0, "notify add old" + url);

      assertThat(Sandrift.runHere(newer.admin(), 4, "notify add new" + url))
          .contains("first upgrade server-2");

      assertThat(older.terminate()).isZero();
      older.restartFrom(ClassArchive.options());
      Sandrift.runHere(older.admin(), 0, "notify add new" + url);
      assertThat(Sandrift.runHere(older.admin(), 0, "notify list"))
          .containsPattern("new +audit-webhook \\(otlp\\)")
          .containsPattern("old +audit-webhook \\(json\\)");
    }
  }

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
    }
  }

  @Test
  void aSingleCopyThatEitherVersionHasCreatedGetsSnapshotsThroughTheOther() throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    try (RunningCluster cluster = RunningCluster.empty(directory)) {
      List<Server> servers =
          List.of(
              cluster.joinFrom(ClassArchive.options(), "server-1"),
              cluster.joinFrom(previous, "server-2"));
      for (int i = 0; i < 6; i++) {
        String creator = servers.get(i % 2).admin();
        String other = servers.get(1 - i % 2).admin();
        String name = "single-" + i;
        Sandrift.run(
            "volume", "create", name, "--size", "4MiB", "--replicas", "1", "--admin", creator);

        Sandrift.run("snapshot", "create", name + ":first", "--admin", other);

        assertThat(cluster.sandrift("snapshot", "list", name)).contains("first");
      }
    }
  }

  @Test
  void scrubsFindNothingDuringAnUpgradeAndAfterADowngrade() throws Exception {
    List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));
    try (RunningCluster cluster = RunningCluster.empty(directory, "--peer-patience", "2m")) {
      Server first = cluster.joinFrom(previous, "server-1");
      Server second = cluster.joinFrom(previous, "server-2");
      cluster.createVolume("v", Map.of("sizeBytes", 16 << 20, "replicas", 2, "partitions", 4));
      try (Initiator initiator = new Initiator(PATIENT);
          BlockDevice device = initiator.open(DeviceUrl.parse(first.url("v")));
          VerifiedLoad load = VerifiedLoad.start(device, 1)) {
        awaitMore(load);
        cluster.sandrift("snapshot", "create", "v:before");
        for (Server server : List.of(second, first)) {
          restartAndScrub(cluster, server, ClassArchive.options(), load);
        }
        restartAndScrub(cluster, second, previous, load);
      }
    }
  }

  private static void restartAndScrub(
      RunningCluster cluster, Server server, List<String> version, VerifiedLoad load)
      throws Exception {
    assertThat(server.terminate()).isZero();
    server.restartFrom(version);
    awaitMore(load);
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(Sandrift.run("volume", "show", "v", "--admin", server.admin()).output())
                    .contains("2 copies in sync"));

    cluster.sandrift("store", "scrub", "--rate", "1GiB");

    for (int number = 1; number <= 2; number++) {
      assertThat(cluster.get(cluster.server(number), "/v1/alerts"))
          .doesNotContain("ChecksumErrors", "CopiesDiffered");
    }
  }

  private static void awaitMore(VerifiedLoad... loads) {
    for (VerifiedLoad load : loads) {
      load.awaitSteps(200);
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
        .atMost(TIMEOUT)
        .until(
            () ->
                JSON.readTree(cluster.get(cluster.server(1), "/v1/sessions?volume=" + volume))
                    .path("sessions"),
            sessions -> sessions.size() == 1)
        .get(0);
  }
}
