package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.node.setup.InsecureLinks;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("security")
class InsecureLinksTest {
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ZOOKEEPER_CONNECT=192.0.2.21:2181 | SANDRIFT_ZOOKEEPER_INSECURE=true
          ZOOKEEPER_CONNECT=127.0.0.1:2181,[2001:db8::1]:2181/a | zookeeper.user and zookeeper.tls
          ZOOKEEPER_CONNECT=192.0.2.21:2181 ZOOKEEPER_USER=u | without zookeeper.tls.authority o
          ZOOKEEPER_CONNECT=192.0.2.21:2181 ZOOKEEPER_TLS_AUTHORITY=f | without zookeeper.user o
          PEER_ADDRESS=0.0.0.0:3261 | SANDRIFT_PEER_INSECURE=true
          PEER_ADVERTISED_ADDRESS=192.0.2.11:3261 ZOOKEEPER_INSECURE=true | peer.tls.certificate
          ZOOKEEPER_CONNECT=192.0.2.21:2181 PEER_ADDRESS=192.0.2.11:3261 | zookeeper.insecure and peer.insecure
          """)
  void anUnprotectedLinkToAnotherMachineIsRefused(String variables, String advice) {
    assertThatThrownBy(() -> InsecureLinks.refuse(settings(variables)))
        .hasMessageContaining(advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZOOKEEPER_CONNECT=127.0.0.1:2181,localhost:2182,[::1]:2183/a PEER_ADDRESS=127.0.0.2:0",
        "ZOOKEEPER_CONNECT=192.0.2.21:2181 ZOOKEEPER_USER=u ZOOKEEPER_TLS_AUTHORITY=f",
        "ZOOKEEPER_CONNECT=192.0.2.21:2181 ZOOKEEPER_INSECURE=true",
        "PEER_ADDRESS=192.0.2.11:3261 PEER_TLS_CERTIFICATE=f",
        "PEER_ADDRESS=192.0.2.11:3261 PEER_INSECURE=true"
      })
  void aLocalProtectedOrAllowedLinkIsAccepted(String variables) {
    assertThatNoException().isThrownBy(() -> InsecureLinks.refuse(settings(variables)));
  }

  @Test
  void aProcessWithoutPeersNeedsProtectionOnlyForZooKeeper() {
    assertThatThrownBy(
            () ->
                InsecureLinks.refuseToZooKeeper(
                    settings("ZOOKEEPER_CONNECT=192.0.2.21:2181 PEER_ADDRESS=192.0.2.11:3261")))
        .hasMessageContaining("zookeeper.insecure")
        .hasMessageNotContaining("peer");
  }

  @Test
  void aServerRefusesBeforeItTouchesItsDirectory() throws Exception {
    NodeSettings settings =
        settings(
            "PEER_ADVERTISED_ADDRESS=192.0.2.11:3261 PORTALS=127.0.0.1:0 ADMIN_ADDRESS=127.0.0.1:0");
    try (Node node = new Node(settings, "test", volume -> {})) {
      assertThatThrownBy(node::start).hasMessageContaining("peer.insecure");
    }
    assertThat(data).isEmptyDirectory();
  }

  private NodeSettings settings(String variables) throws SettingsException {
    return new SettingsReader()
        .flag(ServerSettings.DATA_DIR, data.toString())
        .environment(
            Stream.of(variables.split(" "))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> "SANDRIFT_" + pair[0], pair -> pair[1])))
        .conclude();
  }
}
