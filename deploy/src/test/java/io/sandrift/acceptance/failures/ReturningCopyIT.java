package io.sandrift.acceptance.failures;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.curator.test.TestingServer;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server returns, and has no room for all that it has missed. */
@Tag("S12")
@Tag("long")
class ReturningCopyIT {
  @TempDir private Path directory;

  @Test
  void aResyncThatCannotFitLeavesTheRoomToOtherVolumes() throws Exception {
    try (TestingServer zookeeper = TestZooKeeper.start();
        RestartableNode a =
            new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
        RestartableNode b =
            new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString())) {
      a.launch();
      b.with(ServerSettings.STORE_CAPACITY, "16MiB").start();
      a.awaitStarted();
      a.eventually("server list", "(?sm)^a .*^b ");
      for (String volume : List.of("big", "small")) {
        a.run("volume create " + volume + " --size 32MiB --partitions 2 --replicas 2");
        a.volume(volume).write(1, 0, 6 * MIB);
      }
      b.stopSpare();
      a.volume("big").write(2, 0, 32 * MIB);
      b.start();
      a.eventually("volume show big", "b has no free space for them");
      a.awaitWhole("small");

      // A resync runs until it is first checked, so it may still take the first room that is freed.
      boolean isKeptFree = false;
      for (int unit = 0; unit < 6 && !isKeptFree; unit += 2) {
        a.volume("small").discard(unit * MIB, 2 * MIB);
        isKeptFree = staysFree(a);
      }
      assertThat(isKeptFree).isTrue();

      a.volume("big").discard(8 * MIB, 24 * MIB);
      a.awaitWhole("big");
    }
  }

  /** Whether b has room for longer than a stalled resync waits before it tries again. */
  private static boolean staysFree(RestartableNode a) {
    try {
      await()
          .during(Duration.ofSeconds(3))
          .atMost(Duration.ofSeconds(15))
          .until(() -> TestDisks.usedBytes(a, "b", "data-dir") <= 15 << 20);
      return true;
    } catch (ConditionTimeoutException taken) {
      return false;
    }
  }
}
