package io.sandrift.acceptance.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One of two servers fills up. Hosts get "no space" where they must, and trimming fixes that. */
@Tag("S11")
@Tag("long")
@Timeout(300)
class FullServerIT {
  private static final int MIB = 1 << 20;
  private static final int CAPACITY = 8 * MIB;

  @TempDir Path directory;

  @Test
  void withMinInSyncOfTwoOnlyWritesThatNeedSpaceFail() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(1, directory);
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      cluster.join("server-2", "--store-capacity", CAPACITY / MIB + "MiB");
      cluster.createVolume(
          "db", Map.of("sizeBytes", 4 * CAPACITY, "partitions", 4, "replicas", 2, "minInSync", 2));
      cluster.awaitWhole("db");
      try (BlockDevice device = initiator.open(DeviceUrl.parse(cluster.server(1).url("db")))) {
        device.write(0, filled(CAPACITY, 1));

        // Both servers lead some of these units.
        for (int unit = 0; unit < 4; unit++) {
          assertNoSpace(device, CAPACITY + unit * MIB);
        }
        device.write(0, filled(CAPACITY, 2));
        assertThat(cluster.get(cluster.server(1), "/v1/volumes/db"))
            .contains("every partition has 2 copies in sync");

        // The full server falls out of the set, and writes then need it again.
        setMinInSync(cluster, 1);
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .untilAsserted(() -> device.write(CAPACITY, filled(4 * MIB, 3)));
        awaitVolume(cluster, "server-2 has no free space for them");
        setMinInSync(cluster, 2);
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> assertNoSpace(device, CAPACITY));

        device.unmap(0, CAPACITY);
        cluster.awaitWhole("db");
        device.write(2 * CAPACITY, filled(4 * MIB, 4));
      }
    }
  }

  private static void assertNoSpace(BlockDevice device, long offset) {
    assertThatThrownBy(() -> device.write(offset, filled(4096, 3)))
        .hasMessageContaining("no space left");
  }

  private static void setMinInSync(RunningCluster cluster, int count) throws Exception {
    assertThat(
            cluster
                .send(cluster.server(1), "PATCH", "/v1/volumes/db", Map.of("minInSync", count))
                .get()
                .statusCode())
        .isLessThan(300);
  }

  private static void awaitVolume(RunningCluster cluster, String summary) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(cluster.get(cluster.server(1), "/v1/volumes/db")).contains(summary));
  }

  private static ByteBuffer filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return ByteBuffer.wrap(bytes);
  }
}
