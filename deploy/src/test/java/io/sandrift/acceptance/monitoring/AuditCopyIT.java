package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.FaultyDisk;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.audit.AuditJson;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The second copy of the audit log, while servers are lost or replaced. */
@Tag("long")
@Tag("security")
@Timeout(400)
class AuditCopyIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  void theLogIsCompleteWhileAServerIsAwayAndAfterItIsReplaced() throws Exception {
    try (RunningCluster cluster =
        RunningCluster.start(3, directory, "--zookeeper-session-timeout", "6s")) {
      RunningCluster.Server lost = cluster.server(2);
      createUser(lost, "before");
      createUser(lost, "after");
      awaitCopy(cluster, lost, cluster.server(3));
      assertThat(users(cluster)).containsExactly("after", "before");

      lost.kill();

      cluster.awaitOutput("audit --kind server", "server %s .*lost".formatted(lost.id()), TIMEOUT);
      assertThat(users(cluster)).containsExactly("after", "before");
      assertThat(cluster.sandrift("audit"))
          .contains(
              "server %s come from its copy at server %s"
                  .formatted(lost.id(), cluster.server(3).id()))
          .doesNotContain("incomplete");
      awaitCopy(cluster, cluster.server(1), cluster.server(3));

      replace(cluster, lost);
      createUser(lost, "replaced");
      awaitCopy(cluster, lost, cluster.server(3));
      assertThat(users(cluster)).containsExactly("replaced", "after", "before");
      assertThat(cluster.sandrift("audit")).doesNotContain("incomplete");
      lost.kill();
      assertThat(users(cluster)).containsExactly("replaced", "after", "before");
      assertThat(cluster.get(cluster.server(1), "/v1/audit?kind=server"))
          .contains("server replaced");
    }
  }

  private static void replace(RunningCluster cluster, RunningCluster.Server lost) throws Exception {
    Path data = cluster.dataOf(lost);
    lost.setVariable(
        "SANDRIFT_STORE_REPLACES",
        Json.MAPPER.readTree(data.resolve("server.json").toFile()).path("dataId").asText());
    FaultyDisk.delete(data);
    lost.restart();
  }

  private static void createUser(RunningCluster.Server server, String name) {
    Sandrift.runHere(server.admin(), 0, "user create " + name + " --role viewer");
  }

  private static void awaitCopy(
      RunningCluster cluster, RunningCluster.Server of, RunningCluster.Server at) {
    cluster.awaitOutput("audit status", "%s +copy at %s +ok".formatted(of.id(), at.id()), TIMEOUT);
  }

  private static List<String> users(RunningCluster cluster) throws Exception {
    return Json.MAPPER
        .readTree(cluster.get(cluster.server(1), "/v1/audit?action=/v1/users"))
        .findValuesAsText("body")
        .stream()
        .map(body -> AuditJson.parse(body).path("name").asText())
        .toList();
  }

  @Test
  void withoutACopyAnAbsentOrReplacedServerIsReported() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(2, directory)) {
      RunningCluster.Server lost = cluster.server(2);
      awaitCopy(cluster, lost, cluster.server(1));
      lost.stop();
      FaultyDisk.delete(cluster.dataOf(cluster.server(1)).resolve("audit/copies"));

      cluster.awaitOutput("audit", "incomplete: server " + lost.id() + " isn't running", TIMEOUT);

      replace(cluster, lost);

      cluster.awaitOutput("audit", "incomplete: server " + lost.id() + " was replaced", TIMEOUT);
    }
  }
}
