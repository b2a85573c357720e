package io.sandrift.acceptance.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code store.mark-ahead}, with one copy of a volume on each of three servers. */
@Tag("S11")
@Tag("long")
@Timeout(300)
class MarkAheadIT {
  private static final int REGIONS = 128;
  private static final long REGION_BYTES = 16 << 20;
  private static final long PIECE_BYTES = 64 << 10;

  @Test
  void scatteredWritesWaitOnlyWhereTooLittleIsMarkedAhead(@TempDir Path directory)
      throws Exception {
    try (RunningCluster cluster =
            RunningCluster.start(
                1, directory, "--volume-keep-open", "0", "--volume-close-after", "1s");
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      Server usual = cluster.server(1);
      Server raised = cluster.join("server-2", "--store-mark-ahead", "4GiB");
      Path disk = Files.createDirectories(directory.resolve("disks/d1"));
      Server withDisk =
          cluster.join(
              "server-3",
              "--store-mark-ahead",
              "4GiB",
              "--store-disks",
              disk.getParent().toString());
      Sandrift.runHere(withDisk.admin(), 0, "disk add --server server-3 --directory " + disk);
      cluster.awaitOutput("server list", "(?s)server-2.*server-3", Duration.ofMinutes(1));
      Sandrift.runHere(usual.admin(), 0, "volume create v --size 2GiB --partitions 1 --replicas 3");
      DeviceUrl url = DeviceUrl.parse(usual.url("v"));
      try (BlockDevice host = initiator.open(url)) {
        writeInEachRegion(host, 0);
      }
      // Closing clears the marks of the regions that were empty.
      await()
          .atMost(Duration.ofSeconds(90))
          .until(() -> Metrics.sum(usual.admin(), "sandrift_volumes_open") == 0);

      try (BlockDevice host = initiator.open(url)) {
        writeInEachRegion(host, 1);
        long usualBefore = waits(usual);
        long raisedBefore = waits(raised) + waits(withDisk);

        for (int piece = 2; piece < 6; piece++) {
          writeInEachRegion(host, piece);
        }

        assertThat(waits(usual) - usualBefore).isGreaterThan(REGIONS);
        assertThat(waits(raised) + waits(withDisk) - raisedBefore).isLessThan(10);
      }
    }
  }

  private static void writeInEachRegion(BlockDevice host, int piece) throws IOException {
    byte[] block = new byte[4096];
    Arrays.fill(block, (byte) 1);
    for (int region = 0; region < REGIONS; region++) {
      host.write(region * REGION_BYTES + piece * PIECE_BYTES, ByteBuffer.wrap(block));
    }
  }

  private static long waits(Server server) throws Exception {
    return Metrics.sum(server.admin(), "sandrift_disk_mark_waits_total");
  }
}
