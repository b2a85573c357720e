package io.sandrift.acceptance.mainpaths;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.SharedCluster;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an administrator reads: the status, the metrics, the audit log and the dashboard. */
@Tag("S11")
class MonitoringPathsIT {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  void theStatusSaysThatAllIsWell() {
    CLUSTER.eventually(
        "cluster status", "(?s)Health: ok.*server-1 +ok.*server-2 +ok.*server-3 +ok");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"disk list", "cluster trends", "cluster capacity", "server list", "session list"})
  void aTableFitsAHundredColumns(String command) {
    assertThat(CLUSTER.run(command).lines().findFirst()).get(STRING).hasSizeLessThanOrEqualTo(100);
  }

  @Test
  void theMetricsCountAHostsBytes() throws Exception {
    String db = CLUSTER.newVolume();
    long before = bytesOfHosts();

    CLUSTER.volume(1, db).write(1, 0, MIB);

    await().atMost(Sandrift.DEADLINE).until(() -> bytesOfHosts() >= before + MIB);
  }

  @Test
  void theAuditLogNamesAChangedVolume() throws Exception {
    String db = CLUSTER.newVolume();

    CLUSTER.eventually("audit", db + "\\b");
  }

  @Test
  void aServerServesTheDashboard() throws Exception {
    RunningCluster cluster = CLUSTER.running();

    assertThat(cluster.get(cluster.server(3), "/")).contains("<title>Sandrift", "app.js");
  }

  private static long bytesOfHosts() throws IOException {
    long bytes = 0;
    for (RunningCluster.Server server : CLUSTER.running().servers()) {
      bytes += Metrics.sum(server.admin(), "sandrift_data_bytes_total");
    }
    return bytes;
  }
}
