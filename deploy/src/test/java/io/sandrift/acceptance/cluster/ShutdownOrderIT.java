package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines that run {@code server await-shutdown}, and then stop their servers. */
@Tag("S8")
@Tag("long")
class ShutdownOrderIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int BYTES = 6 << 20;

  @TempDir private Path directory;
  private TestingServer zookeeper;
  private RestartableNode a;
  private RestartableNode b;
  private RestartableNode c;

  @BeforeEach
  void start() throws Exception {
    zookeeper = TestZooKeeper.start();
    Files.writeString(
        directory.resolve("sandrift.yaml"),
        "zookeeper.connect: %s%ncluster.dir: %s/none%n"
            .formatted(zookeeper.getConnectString(), directory));
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
    c = new RestartableNode(directory.resolve("c"), "c", zookeeper.getConnectString());
    RestartableNode.startAll(a, b, c);
    a.run("volume create db --size 6MiB --partitions 6 --cache-mode write-back");
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b, c);
    zookeeper.close();
  }

  @Test
  void ofTwoMachinesThatShutDownTogetherOneServesUntilTheLastHostHasLeft() throws Exception {
    List<Future<Tool.Result>> shutdowns;
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice guest = initiator.open(DeviceUrl.parse(c.url("db")))) {
      guest.write(0, ByteBuffer.allocate(BYTES));
      c.awaitWhole("db");

      shutdowns = Stream.of(a, b).map(this::shutDown).toList();

      await()
          .atMost(TIMEOUT)
          .during(Duration.ofSeconds(20))
          .until(() -> shutdowns.stream().filter(Future::isDone).count() == 1);
      guest.write(0, ByteBuffer.allocate(BYTES));
      guest.flush();
    }

    for (Future<Tool.Result> shutdown : shutdowns) {
      assertThat(shutdown.get().exitCode()).as(shutdown.get().output()).isZero();
    }
  }

  private Future<Tool.Result> shutDown(RestartableNode server) {
    String config = directory.resolve("sandrift.yaml").toString();
    List<String> command =
        Sandrift.command("server", "await-shutdown", "--config", config, "--admin", server.admin);
    FutureTask<Tool.Result> shutdown =
        new FutureTask<>(
            () -> {
              Tool.Result result = Tool.run(TIMEOUT, command.toArray(String[]::new));
              server.close();
              return result;
            });
    new Thread(shutdown).start();
    return shutdown;
  }
}
