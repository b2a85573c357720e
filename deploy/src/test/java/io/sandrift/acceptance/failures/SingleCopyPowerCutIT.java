package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.client.ScsiException;
import io.sandrift.load.ensemble.ZnodeTree;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server with a session of the Java client, and the only copy of its cached writes, loses power.
 */
@Tag("S12")
@Tag("long")
@Timeout(300)
class SingleCopyPowerCutIT {

  private static final Duration SOON = Duration.ofSeconds(120);
  private static final int MEDIUM_ERROR = 3;

  @TempDir private static Path directory;

  private static RunningCluster cluster;
  private static Server server;
  private static Path fault;
  private static Initiator initiator;

  @BeforeAll
  static void start() throws Exception {
    InitiatorOptions usual = InitiatorOptions.DEFAULT;
    // The host waits for its server's restart, however slow the machine is.
    initiator =
        new Initiator(
            usual.withTimeouts(
                usual.connectTimeout(),
                usual.loginTimeout(),
                usual.commandTimeout(),
                Duration.ofMinutes(3)));
    fault = directory.resolve("fault");
    cluster = RunningCluster.startWith(List.of("-Dsandrift.fault.file=" + fault), 1, directory);
    server = cluster.server(1);
    cluster.createVolume("single", 1, 1, "cacheMode", "write-back");
    cluster.createVolume("growing", 1, 1, "cacheMode", "write-back");
    cluster.join("server-2", "--server-services", "none");
  }

  @AfterAll
  static void stop() throws Exception {
    initiator.close();
    cluster.close();
  }

  @Test
  void theClientHearsOfTheLossAlthoughItReadsTheSizeAgain() throws Exception {
    try (BlockDevice disk = written("single")) {
      server.kill();

      assertLossAfterReboot(disk);
    }
  }

  @Test
  void aCopyThatWasCleanAsAReplicaIsUnsureIfThePowerFailsAsItBecomesOneAgain() throws Exception {
    cluster.sandrift("volume", "replicas", "growing", "2");
    PowerCutIT.awaitClean(cluster, server, "growing");
    cluster.sandrift("volume", "replicas", "growing", "1", "--yes");
    try (BlockDevice disk = written("growing")) {
      Files.writeString(fault, server.id() + " placed");
      cluster.send(cluster.server(2), "PATCH", "/v1/volumes/growing", Map.of("replicas", 2));
      Awaitility.await().atMost(SOON).until(() -> !server.isAlive());

      assertLossAfterReboot(disk);
    }
  }

  /** The first writes are durable, until the volume is marked as cached. */
  private static BlockDevice written(String volume) throws Exception {
    BlockDevice disk = initiator.open(DeviceUrl.parse(server.url(volume)));
    disk.write(0, ByteBuffer.allocate(4096));
    String marks =
        ZnodeTree.CACHED.path() + "/" + PowerCutIT.idOf(cluster, server, volume) + "/servers";
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      Awaitility.await()
          .atMost(SOON)
          .ignoreExceptions()
          .until(() -> !zookeeper.getChildren().forPath(marks).isEmpty());
    }
    for (int i = 0; i < 20; i++) {
      disk.write(0, ByteBuffer.allocate(4096));
    }
    return disk;
  }

  private static void assertLossAfterReboot(BlockDevice disk) throws Exception {
    server.setVariable("SANDRIFT_BOOT_ID", "after-" + server.pid());
    server.restart();
    disk.read(0, ByteBuffer.allocate(4096));

    assertThatThrownBy(disk::flush)
        .isInstanceOfSatisfying(
            ScsiException.class, e -> assertThat(e.senseKey()).isEqualTo(MEDIUM_ERROR));
    disk.flush();
  }
}
