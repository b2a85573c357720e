package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.CuttableProxy;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Ports;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two servers with a portal in each of two networks, 127.0.1 and 127.0.2, and a third one behind a
 * forwarded port.
 */
@Timeout(180)
@Tag("long")
class NetworksIT {

  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path directory;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.empty(directory);
    cluster.launch("server-1", "--portals", "127.0.1.1:0,127.0.2.1:0");
    cluster.launch("server-2", "--portals", "127.0.1.2:0,127.0.2.2:0");
    cluster.awaitReady();
    cluster.createVolume("networks", 16 << 20);
    cluster.sandrift("policy", "set", "default", "round-robin", "--link", "redirect");
    for (RunningCluster.Server server : cluster.servers()) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> portals(server).size(), size -> size == 2);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Tag("S7")
  void redirectionsStayInTheNetworkThatTheClientCameThrough() throws Exception {
    for (int network = 1; network <= 2; network++) {
      Set<String> servedAt = new HashSet<>();
      String portal = portals(cluster.server(1)).get(0).get(network - 1);
      for (int client = 0; client < 6; client++) {
        servedAt.add(served(portal, "networks").replaceFirst(":.*", ""));
      }
      assertThat(servedAt)
          .containsExactlyInAnyOrder("127.0." + network + ".1", "127.0." + network + ".2");
    }
  }

  @Test
  @Tag("S7")
  void clientsAreToldTheAddressThatIsForwardedToAPortal() throws Exception {
    int port = Ports.next();
    try (CuttableProxy forwarding = new CuttableProxy(port)) {
      String told = "127.0.0.1:" + forwarding.port();
      cluster.join(
          "server-3",
          "--portals",
          "127.0.0.1:" + port,
          "--portals-advertised",
          told,
          "--server-services",
          "forwarded");
      cluster.sandrift(
          "volume", "create", "beyond", "--size", "1MiB", "--service-class", "forwarded", "--open");
      String listed = Sandrift.call("client", "ls", told).expectSuccess().output();
      assertThat(listed).contains("beyond", told).doesNotContain(":" + port);
      String reached = portals(cluster.server(1)).get(0).get(0);
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> served(reached, "beyond"), told::equals);
    }
  }

  @Test
  @Tag("S7")
  void everyPathToAMultipathVolumeIsAdvertisedAndServedWhereTheHostChooses() throws Exception {
    cluster.sandrift("volume", "create", "paths", "--size", "1MiB", "--open");
    String asked = portals(cluster.server(1)).get(0).get(0);
    assertThat(paths(asked)).containsExactly(asked + ",1");
    cluster.sandrift("volume", "set", "paths", "--multipath");
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> paths(asked).size() >= 4);
    List<String> paths = paths(asked);
    // One portal group for each server: a host may use one ISID for all of them.
    assertThat(paths.stream().map(path -> path.replaceFirst(".*,", "")).distinct())
        .hasSizeGreaterThanOrEqualTo(2);
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      List<BlockDevice> sessions = new ArrayList<>();
      for (String path : paths) {
        String portal = path.replaceFirst(",.*", "");
        sessions.add(
            initiator.open(
                DeviceUrl.parse("iscsi://" + portal + "/iqn.2026-11.io.sandrift:paths/0")));
        assertThat(sessions.get(sessions.size() - 1).info().portal()).isEqualTo(portal);
      }
      // All sessions are open at once: none has replaced another.
      ByteBuffer block = ByteBuffer.allocate(4096);
      for (BlockDevice session : sessions) {
        session.write(0, block.clear());
      }
      sessions.forEach(BlockDevice::close);
    }
  }

  /** Returns the addresses and tags that a portal's discovery lists for that test's volume. */
  private static List<String> paths(String portal) throws Exception {
    String found = Sandrift.call("client", "ls", portal, "-o", "json").expectSuccess().output();
    for (JsonNode target : JSON.readTree(found).path("targets")) {
      if (target.path("name").asText().endsWith(":paths")) {
        List<String> paths = new ArrayList<>();
        target.path("portals").forEach(path -> paths.add(path.asText()));
        return paths;
      }
    }
    return List.of();
  }

  /** Returns the portals of every server, as this server reports them. */
  private static List<List<String>> portals(RunningCluster.Server server) throws Exception {
    List<List<String>> all = new ArrayList<>();
    for (JsonNode one : JSON.readTree(cluster.get(server, "/v1/servers")).path("servers")) {
      List<String> portals = new ArrayList<>();
      one.path("portals").forEach(portal -> portals.add(portal.asText()));
      all.add(portals);
    }
    return all;
  }

  /** Returns where a client that logs in at a portal ends up. */
  private static String served(String portal, String volume) throws Exception {
    String url = "iscsi://" + portal + "/iqn.2026-11.io.sandrift:" + volume + "/0";
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(DeviceUrl.parse(url))) {
      return device.info().portal();
    }
  }
}
