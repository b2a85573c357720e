package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A volume's primaries follow its session into a zone, while a host checks what it reads. */
@Tag("D6")
@Tag("long")
class PrimariesFollowIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final long BYTES = 12 << 20;

  @Test
  void readsStayInTheSessionsZoneAndNothingIsCopied(@TempDir Path directory) throws Exception {
    try (RunningCluster cluster = RunningCluster.empty(directory)) {
      cluster.launch("server-1", "--server-zone", "east");
      cluster.launch("server-2", "--server-zone", "east");
      cluster.launch("server-3", "--server-zone", "west");
      cluster.awaitReady();
      // The planner waits until the test has seen reads cross.
      cluster.sandrift("balance", "set", "off");
      // A policy that weighs load could move the session.
      cluster.sandrift("policy", "set", "default", "round-robin");
      cluster.createVolume("db", BYTES);
      cluster.sandrift("volume", "set", "db", "--locality", "striped");
      cluster.awaitWhole("db");
      List<PartitionState> before = partitions(cluster);
      // A server of the east that must read some partition from the west.
      String server =
          before.stream()
              .filter(entry -> entry.preferredPrimary().value().equals("server-3"))
              .map(
                  entry ->
                      entry.replicas().get(1).value().equals("server-1") ? "server-2" : "server-1")
              .findFirst()
              .orElseThrow();

      Initiator initiator =
          new Initiator(
              InitiatorOptions.DEFAULT.withInitiatorName(
                  new IscsiName("iqn.2026-11.org.example:host")));
      try (VerifiedLoad load =
          VerifiedLoad.mixed(
                  initiator, initiator.open(DeviceUrl.parse(cluster.server(1).url("db"))), BYTES)
              .paced()) {
        JsonNode first = get(cluster, "/v1/sessions").at("/sessions/0");
        String session = first.path("id").asText();
        if (!first.path("server").asText().equals(server)) {
          cluster.sandrift("session", "move", session, "--to", server);
        }
        await().atMost(TIMEOUT).until(() -> zones(cluster).path("crossingShare").asDouble() > 0);

        cluster.sandrift("balance", "set", "full");

        await()
            .atMost(TIMEOUT)
            .until(
                () -> zones(cluster),
                zones ->
                    zones.at("/primaries/east").asInt() == 12
                        && zones.path("crossingShare").asDouble(1) == 0);

        assertThat(cluster.sandrift("session", "show", session))
            .containsPattern("Server's zone +east\\s+Crossing zones +0 %");
        assertThat(copies(partitions(cluster))).isEqualTo(copies(before));
        load.verify();
      }
    }
  }

  private static List<Set<ServerId>> copies(List<PartitionState> partitions) {
    return partitions.stream().map(entry -> Set.copyOf(entry.replicas())).toList();
  }

  private static List<PartitionState> partitions(RunningCluster cluster) {
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      return new PartitionMaps(zookeeper).find(new VolumeName("db")).orElseThrow().entries();
    }
  }

  private static JsonNode zones(RunningCluster cluster) throws Exception {
    return get(cluster, "/v1/volumes/db/why?seconds=1").path("zones");
  }

  private static JsonNode get(RunningCluster cluster, String path) throws Exception {
    return Json.MAPPER.readTree(cluster.get(cluster.server(1), path));
  }
}
