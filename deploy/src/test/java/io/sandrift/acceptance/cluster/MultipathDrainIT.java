package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A multipath host, and two servers of which the first is drained. */
@Tag("S7")
@Tag("long")
class MultipathDrainIT {

  @TempDir private Path directory;
  private TestingServer zookeeper;
  private RestartableNode a;
  private RestartableNode b;

  @BeforeEach
  void start() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
    RestartableNode.startAll(a, b);
    a.run("volume create db --size 1MiB --multipath");
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b);
    zookeeper.close();
  }

  @Test
  void aPathIsGivenUpOnlyOnceItsHostHasAnother() throws Exception {
    a.run("server drain a --no-move-data");
    try (RawLogin last = login(a)) {
      assertThat(last.isClosedWithin(8000)).isFalse();

      try (RawLogin other = login(b)) {
        a.run("server drain a --no-move-data --timeout 60");
        assertThatThrownBy(() -> login(a)).hasMessageContaining("SERVICE_UNAVAILABLE");
        assertThat(other.isClosedWithin(1)).isFalse();
      }
    }
  }

  private static RawLogin login(RestartableNode at) throws Exception {
    return RawLogin.to(at.portal, "iqn.2026-11.io.sandrift:db", "iqn.2026-11.com.example:host");
  }
}
