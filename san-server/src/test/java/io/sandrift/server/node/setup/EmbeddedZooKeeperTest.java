package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.server.store.FullDisk;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class EmbeddedZooKeeperTest {

  @TempDir Path directory;

  @Test
  void znodesSurviveARestart() throws Exception {
    try (EmbeddedZooKeeper zookeeper = EmbeddedZooKeeper.start(directory, 0);
        CuratorFramework client = client(zookeeper)) {
      client.create().forPath("/kept", new byte[] {7});
    }
    try (EmbeddedZooKeeper zookeeper = EmbeddedZooKeeper.start(directory, 0);
        CuratorFramework client = client(zookeeper)) {
      assertThat(client.getData().forPath("/kept")).containsExactly(7);
    }
  }

  @Test
  @Tag("long")
  void zooKeeperRestartsAfterItsDiskWasFull() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    try (EmbeddedZooKeeper zookeeper = EmbeddedZooKeeper.start(directory, 0);
        CuratorFramework client = client(zookeeper)) {
      client.create().forPath("/before");
      assertThat(FullDisk.fillUpUnder(directory, "log.")).isPositive();
      await()
          .atMost(Duration.ofSeconds(40))
          .ignoreExceptions()
          .until(() -> client.create().orSetData().forPath("/after") != null);
      assertThat(client.checkExists().forPath("/before")).isNotNull();
    }
  }

  @Test
  void aTakenPortIsNamed() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      int port = taken.getLocalPort();
      assertThatThrownBy(() -> EmbeddedZooKeeper.start(directory, port))
          .isInstanceOf(SetupException.class)
          .hasMessageContaining("127.0.0.1:" + port)
          .hasMessageContaining("zookeeper.embedded-port");
    }
  }

  @Test
  void zooKeeperFilesArePrivate() throws Exception {
    try (EmbeddedZooKeeper zookeeper = EmbeddedZooKeeper.start(directory, 0)) {
      assertThat(zookeeper.connectString()).isNotEmpty();
      assertThat(Files.getPosixFilePermissions(directory))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
  }

  @Test
  void closingItTwiceIsAllowed() throws Exception {
    EmbeddedZooKeeper zookeeper = EmbeddedZooKeeper.start(directory, 0);
    zookeeper.close();
    zookeeper.close();
  }

  private static CuratorFramework client(EmbeddedZooKeeper zookeeper) {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(zookeeper.connectString(), new RetryOneTime(100));
    client.start();
    return client;
  }
}
