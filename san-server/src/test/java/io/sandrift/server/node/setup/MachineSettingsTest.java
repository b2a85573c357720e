package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineSettingsTest {

  @TempDir Path directory;
  private SettingsReader reader;

  @BeforeEach
  void setMachineUp() throws Exception {
    new ClusterDirectory(directory)
        .save(
            new MachineState(
                MachineState.Stage.MEMBER,
                new Machine(2, "b", "192.0.2.12", "rack2", false, "", false),
                "/srv/data",
                new MachineState.Cluster("id", "192.0.2.100:3260", 1)));
    reader = new SettingsReader().flag(ServerSettings.CLUSTER_DIR, directory.toString());
  }

  @Test
  void everyLinkIsSecured() throws Exception {
    MachineSettings.addTo(reader);
    NodeSettings settings = reader.conclude();

    assertThat(settings.get(ServerSettings.ADMIN_REQUIRE_TOKEN)).isTrue();
    assertThat(
            Stream.of(
                    ServerSettings.PEER_TLS_CERTIFICATE,
                    ServerSettings.ADMIN_TLS_CERTIFICATE,
                    ServerSettings.ZOOKEEPER_TLS_IDENTITY)
                .map(settings::get))
        .containsOnly(directory.resolve("machine.pem").toString());
  }

  @Test
  void theAdministratorsSettingsAreStronger() throws Exception {
    MachineSettings.addTo(reader.flag(ServerSettings.SERVER_ZONE, "rack7"));

    assertThat(reader.conclude().get(ServerSettings.SERVER_ZONE)).isEqualTo("rack7");
  }

  @Test
  void anotherZooKeeperIsNotTakenForTheMachinesMember() throws Exception {
    MachineSettings.addTo(reader.flag(ServerSettings.ZOOKEEPER_CONNECT, "zk1:3262"));

    assertThat(MachineSettings.of(reader.conclude())).isEmpty();
  }

  @Test
  void theEmbeddedZooKeeperDoesNotStartOnAClustersData() throws Exception {
    Path marker = Files.writeString(directory.resolve("zookeeper"), "moved");

    assertThatThrownBy(() -> EmbeddedZooKeeper.start(marker, 0))
        .hasMessageContaining("belongs to a cluster");
  }
}
