package io.sandrift.acceptance.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trash and independent clones while servers are away. */
@Tag("S11")
@Tag("long")
@SideBySide
class TrashClusterIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MIB = 1 << 20;

  @TempDir Path data;

  @Test
  void aMissingServerHoldsPurgingUpAfterAFullStopButTheTrashDoesNotHoldItsRemovalUp()
      throws Exception {
    try (RunningCluster cluster =
        RunningCluster.start(2, data, "--zookeeper-session-timeout", "4s")) {
      cluster.createSingleCopy("db", 8 * MIB, 32);
      run(cluster, 0, "volume delete db --yes");
      cluster.killAll();
      cluster.zookeeper().restart();
      cluster.server(1).restart();

      assertThat(run(cluster, 1, "trash empty --yes")).contains("server-2");
      assertThat(run(cluster, 0, "trash list")).contains("db");

      run(cluster, 0, "cluster recover --is-off server-2,witness --yes");
      assertThat(run(cluster, 0, "server remove server-2")).contains("isn't running");
      assertThat(run(cluster, 0, "trash list")).contains("empty");
    }
  }

  @Test
  void aServerThatHungFollowsADeletionARestoreAndARenameAndAnotherFinishesItsCopy()
      throws Exception {
    try (RunningCluster cluster =
            RunningCluster.start(3, data, "--zookeeper-session-timeout", "4s");
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      byte[] content = new byte[16 * MIB];
      new Random(7).nextBytes(content);
      cluster.createVolume(
          "db", Map.of("sizeBytes", content.length, "partitions", 2, "replicas", 3));
      try (BlockDevice db = initiator.open(DeviceUrl.parse(cluster.server(1).url("db")))) {
        db.write(0, ByteBuffer.wrap(content));
      }
      run(cluster, 0, "snapshot create db:monday");
      String admin = cluster.server(2).admin();
      cluster.server(1).pause();
      for (String command :
          List.of(
              "volume create copy --from db:monday --independent --partitions 1",
              "volume delete db --yes --force",
              "volume create db --size 1MiB --partitions 1",
              "volume restore db --as old",
              "volume rename db new")) {
        Sandrift.runHere(admin, 0, command);
      }
      cluster.server(1).resume();

      for (Map.Entry<String, byte[]> target :
          Map.of("copy", content, "old", content, "db", new byte[MIB]).entrySet()) {
        await(target.getKey())
            .atMost(TIMEOUT)
            .ignoreExceptionsInstanceOf(IOException.class)
            .untilAsserted(
                () -> {
                  try (BlockDevice disk =
                      initiator.open(DeviceUrl.parse(cluster.server(1).url(target.getKey())))) {
                    ByteBuffer read = ByteBuffer.allocate(target.getValue().length);
                    disk.read(0, read);
                    assertThat(Arrays.mismatch(read.array(), target.getValue())).isEqualTo(-1);
                  }
                });
      }
    }
  }

  private static String run(RunningCluster cluster, int exitCode, String command) {
    return Sandrift.runHere(cluster.server(1).admin(), exitCode, command);
  }
}
