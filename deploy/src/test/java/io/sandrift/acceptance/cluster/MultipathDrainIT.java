package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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

  private static final String TARGET = "iqn.2026-11.io.sandrift:db";
  private static final String HOST = "iqn.2026-11.com.example:host";
  private static final String REGISTER = "5f 06 00 00 00 00 00 00 18 00";
  private static final String DRAIN = "server drain a --no-move-data --timeout 60";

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
  void aRegisteredPathIsGivenUpOnlyOnceItsHostHasAnother() throws Exception {
    try (RawLogin last = login(a);
        Worker administrator = new Worker("administrator")) {
      await().until(() -> last.command(REGISTER, RawLogin.keys(0, 7)).equals("00"));
      CompletableFuture<String> drain = administrator.submit(() -> a.run(DRAIN));
      assertThat(last.isClosedWithin(8000)).isFalse();

      try (RawLogin other = login(b)) {
        assertThat(drain).succeedsWithin(Duration.ofMinutes(1));

        assertThatThrownBy(() -> login(a)).hasMessageContaining("SERVICE_UNAVAILABLE");
        assertThat(other.isClosedWithin(1)).isFalse();
      }
    }
  }

  @Test
  void aLastPathWithoutARegistrationMovesThoughItReturnsWithAnotherIsid() throws Exception {
    try (RawLogin last = login(a)) {
      a.run(DRAIN);

      assertThat(last.isClosedWithin(8000)).isTrue();
      try (RawLogin again = RawLogin.to(a.portal, TARGET, HOST, 2)) {
        assertThat(again.portal()).isEqualTo(b.portal);
      }
    }
  }

  private static RawLogin login(RestartableNode at) throws Exception {
    return RawLogin.to(at.portal, TARGET, HOST);
  }
}
