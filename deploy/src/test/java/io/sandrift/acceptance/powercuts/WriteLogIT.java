package io.sandrift.acceptance.powercuts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.Superblock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three copies of a volume: two in data directories, and one on an added disk. */
@Tag("S12")
@Tag("long")
@Timeout(300)
class WriteLogIT {
  private static final Duration SOON = Duration.ofMinutes(1);
  private static final int PARTITIONS = 6;
  private static final long UNIT_BYTES = 1 << 20;

  @Test
  void copiesWhoseLogsAreDamagedCatchUpFromTheOneWhoseLogIsWhole(@TempDir Path directory)
      throws Exception {
    byte[] block = new byte[4096];
    new Random(1).nextBytes(block);
    try (RunningCluster cluster = RunningCluster.start(2, directory);
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      Path disk = Files.createDirectories(directory.resolve("disks/d1"));
      Server withDisk = cluster.join("server-3", "--store-disks", disk.getParent().toString());
      Sandrift.runHere(withDisk.admin(), 0, "disk add --server server-3 --directory " + disk);
      cluster.awaitOutput("server list", "(?s)server-2.*server-3", SOON);
      cluster.createVolume("v", PARTITIONS, 3, "locality", "striped");
      cluster.awaitWhole("v");
      List<Path> damaged =
          List.of(
              cluster.dataOf(cluster.server(1)).resolve("store"), disk.resolve("sandrift/store"));
      DeviceUrl url = DeviceUrl.parse(cluster.server(2).url("v"));
      try (BlockDevice host = initiator.open(url)) {
        for (int unit = 0; unit < PARTITIONS; unit++) {
          host.write(unit * UNIT_BYTES, ByteBuffer.wrap(block));
        }
      }
      for (Path store : damaged) {
        await()
            .atMost(SOON)
            .until(
                () ->
                    Superblock.read(store.resolve("store.json")).requires(StoreFeature.WRITE_LOG));
      }
      cluster.awaitWhole("v");

      // The good copy goes last, so that it can't be taken out of a set.
      for (int number : List.of(1, 3, 2)) {
        cluster.server(number).kill();
        cluster.server(number).setVariable("SANDRIFT_BOOT_ID", "after-the-power-cut");
      }
      for (Path store : damaged) {
        for (String file : List.of("write-log", "extents-1024k-0", "sums-1024k-0")) {
          fillWithZeros(store.resolve(file));
        }
      }
      cluster.restartAll();

      try (BlockDevice host = initiator.open(url)) {
        for (int unit = 0; unit < PARTITIONS; unit++) {
          ByteBuffer found = ByteBuffer.allocate(block.length);
          host.read(unit * UNIT_BYTES, found);
          assertThat(found.array()).as("unit %d", unit).isEqualTo(block);
        }
      }
      cluster.awaitWhole("v");
      cluster.awaitOutput("cluster alerts", "(?s)damaged write log.*damaged write log", SOON);
      cluster.killAll();
    }
  }

  private static void fillWithZeros(Path file) throws IOException {
    Files.write(file, new byte[Math.toIntExact(Files.size(file))]);
  }
}
