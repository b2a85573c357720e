package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.FragileCluster;
import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a resync copies after a server's absence. The logs are left in {@code target/resync}. */
@Tag("S12")
@Timeout(600)
@Tag("long")
class PartialResyncIT {

  private static final long SEED = Seeds.one();
  private static final int GRAIN_BYTES = 64 << 10;
  private static final String COPIED = "sandrift_replica_copied_bytes_total";
  private static final byte[] COLD = new byte[ReplicaInspector.VOLUME_BYTES];

  @TempDir static Path directory;
  private static RunningCluster pair;
  private static ReplicaInspector copiesOfPair;

  @BeforeAll
  static void start() throws Exception {
    pair =
        RunningCluster.startWith(
            FragileCluster.LOG_ROLES,
            2,
            directory,
            "--volume-keep-open",
            "0",
            "--volume-close-after",
            "1s");
    copiesOfPair = new ReplicaInspector(pair);
    copiesOfPair.createVolume("cold", 2);
    copiesOfPair.awaitWhole();
    overwriteCold(List.of(0), COLD.length);
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster two = pair;
        ReplicaInspector copies = copiesOfPair) {
      if (two != null) {
        two.saveLogs(Path.of("target", "resync"));
      }
    }
  }

  @Test
  void aServerThatReturnsCopiesOnlyTheGrainsWrittenMeanwhile() throws Exception {
    // The regions that the first writes have marked would count whole after a kill. A volume
    // gives them up when it is closed.
    for (Server server : pair.servers()) {
      Awaitility.await("the volume is closed")
          .atMost(Duration.ofMinutes(4))
          .until(() -> Metrics.sum(server.admin(), "sandrift_volumes_open") == 0);
    }
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice keepsItOpen = initiator.open(DeviceUrl.parse(pair.server(1).url("cold")))) {
      keepsItOpen.read(0, ByteBuffer.allocate(COLD.length));
      copiesOfPair.awaitWhole();
      writeDuringAnAbsence();
    }
  }

  private void writeDuringAnAbsence() throws Exception {
    List<Integer> offsets =
        new Random(SEED)
            .ints(0, COLD.length / GRAIN_BYTES)
            .distinct()
            .limit(16)
            .mapToObj(piece -> piece * GRAIN_BYTES)
            .toList();
    pair.server(2).kill();
    long before = Metrics.sum(pair.server(1).admin(), COPIED);
    overwriteCold(offsets, 4096);

    pair.server(2).restart();
    copiesOfPair.awaitWhole();

    long written = (long) offsets.size() * GRAIN_BYTES;
    long copied = Metrics.sum(pair.server(1).admin(), COPIED) - before;
    System.out.printf(
        "copied %d bytes for pieces of %d, in a volume of %d%n", copied, written, COLD.length);
    assertThat(copied).isBetween(written, written * 3 / 2);
    copiesOfPair.assertAllHold(Map.of("cold", COLD));
  }

  private static void overwriteCold(List<Integer> offsets, int length) throws IOException {
    Random random = new Random(SEED + length);
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(DeviceUrl.parse(pair.server(1).url("cold")))) {
      for (int offset : offsets) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        System.arraycopy(bytes, 0, COLD, offset, length);
        device.write(offset, ByteBuffer.wrap(bytes));
      }
    }
  }
}
