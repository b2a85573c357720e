package io.sandrift.acceptance.volumes;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.OpenApiCheck;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.volume.catalog.DeletionMarks;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** An administrator's commands, while a cluster loses one server after the other. */
@Tag("S11")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class RedundancyCommandsIT {

  private static final Duration SOON = Duration.ofSeconds(40);
  @TempDir private static Path directory;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(3, directory);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @Test
  @Order(1)
  void aNewVolumeHasTwoCopies() throws Exception {
    assertThat(run(0, "volume create db --size 6MiB --partitions 6"))
        .containsPattern("Copies +2/2");
    volume(1, "db").write(1, 0, 6 * MIB);
  }

  @Test
  @Order(2)
  void aDrainNamesUnreplicatedVolumesAndMovesThem() {
    run(0, "volume create moved --size 3MiB --partitions 3 --replicas 1");
    assertThat(run(4, "server drain server-3")).contains("would take away, in: moved\n");
    run(0, "server drain server-3 --move-data");
    eventually("server drain server-3 --no-move-data", "its stop takes no data away");
    run(0, "server undrain server-3");
  }

  @Test
  @Order(3)
  void aChangeOfReplicasEndsWhenTheCopiesAreThere() {
    assertThat(run(0, "volume replicas moved 2")).containsPattern("Copies +2/2");
  }

  @Test
  @Order(4)
  void aVolumeWhoseOnlyCopyIsDownIsNotOnline() throws Exception {
    run(0, "volume create lone --size 3MiB --partitions 3 --replicas 1");
    cluster.server(3).stop();
    eventually("volume list", "db .* 6MiB +yes .* 1/2 +degraded\nlone .* no .* 0/1 +unreachable");
    assertThat(run(1, "cluster status --check"))
        .contains("Health: failing", "makes data unreachable: lone;");
    assertThat(cluster.get(cluster.server(2), "/metrics"))
        .contains("sandrift_volume_online{volume=\"lone\"} 0");
  }

  @Test
  @Order(5)
  void aServerThatIsGoneIsRemovedOnceItsOnlyCopiesAreGivenUp() throws Exception {
    eventually("cluster status", "server-3 +down");
    assertThat(run(3, "server drain server-3")).contains("isn't running");
    eventually("audit --kind server", "server-3 was (stopped|lost)");
    assertThat(run(0, "audit -o wide"))
        .containsOnlyOnce("server-3 was")
        .contains("server-3 come from its copy");
    assertThat(run(4, "server remove server-3")).contains("all the data of lone;");
    assertThat(run(0, "volume recover lone --from server-2 --is-off server-3 --accept-loss --yes"))
        .contains("reads as zeros");
    volume(1, "lone").assertHolds(0, 0, 3 * MIB);
    run(0, "server remove server-3");
    eventually("cluster status", "Health: ok");
  }

  @Test
  @Order(6)
  void aStaleCopyIsServedOnlyOnceTheLossIsAccepted() throws Exception {
    cluster.server(2).stop();
    volume(1, "db").write(2, 0, 6 * MIB);
    eventually("volume map moved --partitions", "( server-1 +server-2 away\n.*){3}");
    cluster.server(1).stop();
    cluster.server(2).restart();
    eventually("volume show db", "State +unreachable: 6 of 6");
    assertDescribed(
        "/v1/cluster",
        "/v1/volumes",
        "/v1/volumes/{name}/map",
        "/v1/volumes/{name}/recovery?from=server-2");
    String recover = "volume recover db --from server-2 --yes";
    assertThat(run(4, recover + " --accept-loss")).contains("--is-off server-1");
    assertThat(run(2, recover + " --is-off server-1")).containsPattern("6 +stale");
    run(0, recover + " --is-off server-1 --accept-loss");
    volume(2, "db").assertHolds(1, 0, 6 * MIB);
    assertThat(run(0, "volume list")).containsPattern("db .*,damaged");
    assertThat(cluster.get(cluster.server(2), "/v1/audit")).contains("/recovery");
  }

  @Test
  @Order(7)
  void aVolumeWhoseMemberRunsOnAnEmptyDiskIsNotOnline() throws Exception {
    // The only member of the sets of "moved" comes back with a new disk.
    String lost;
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      lost =
          new String(
              zookeeper.getData().forPath(DeletionMarks.SERVERS + "/server-1"),
              StandardCharsets.US_ASCII);
    }
    Files.move(directory.resolve("server-1"), directory.resolve("lost"));
    cluster.join("server-1", "--store-replaces", lost);
    eventually("volume show moved", "(?s)the disks that were in sync are empty.*Online +no");
    eventually("audit --kind server", "server-1 begins anew.*last good copy of parts of.*moved");
    assertThat(run(4, "volume recover moved --from server-1 --accept-loss --yes"))
        .contains("repeat with --from server-2");
    run(0, "volume recover moved --from server-2 --accept-loss --yes");
    eventually("volume show moved", "State +whole");
  }

  private static void assertDescribed(String... paths) throws Exception {
    ObjectMapper json = new ObjectMapper();
    OpenApiCheck check =
        new OpenApiCheck(json.readTree(cluster.get(cluster.server(2), "/v1/openapi.json")));
    for (String path : paths) {
      JsonNode answer = json.readTree(cluster.get(cluster.server(2), path.replace("{name}", "db")));
      assertThat(
              check.answer("get", path.replaceFirst("[?].*", ""), 200, "application/json", answer))
          .isEmpty();
    }
  }

  private static TestVolume volume(int server, String name) {
    return new TestVolume(cluster.server(server).url(name));
  }

  private static void eventually(String command, String expected) {
    cluster.awaitOutput(command, expected, SOON);
  }

  private static String run(int exitCode, String command) {
    return Sandrift.runHere(cluster.liveAdmin(), exitCode, command);
  }
}
