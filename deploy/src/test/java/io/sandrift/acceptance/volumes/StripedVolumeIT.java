package io.sandrift.acceptance.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a volume that is striped over three servers, through each of them. */
@Timeout(180)
@Tag("gate")
class StripedVolumeIT {

  private static final int UNIT = 1 << 20;
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path directory;
  private static RunningCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(3, directory);
    cluster.createVolume("striped", 24L * UNIT);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @Test
  @Tag("S1")
  @Tag("S12")
  @Tag("S13")
  void everyServerShowsTheSameBytesOfEveryPartition() throws Exception {
    byte[] bytes = new byte[24 * UNIT];
    new Random(1).nextBytes(bytes);
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      try (BlockDevice device = open(initiator, 1)) {
        device.write(0, ByteBuffer.wrap(bytes));
        device.flush();
      }
      for (int server = 1; server <= 3; server++) {
        try (BlockDevice device = open(initiator, server)) {
          byte[] seen = new byte[bytes.length];
          device.read(0, ByteBuffer.wrap(seen));
          assertThat(seen).isEqualTo(bytes);
        }
      }
    }
  }

  @Test
  @Tag("S1")
  @Tag("M3")
  @Tag("I10")
  void everyServerKnowsTheLoadOfEveryServer() {
    for (RunningCluster.Server server : cluster.servers()) {
      await()
          .atMost(Duration.ofSeconds(90))
          .ignoreExceptions()
          .until(
              () -> {
                int known = 0;
                for (JsonNode one :
                    JSON.readTree(cluster.get(server, "/v1/load")).path("servers")) {
                  // Only a sample has a knee, so this server has received the other server's
                  // sample.
                  if (one.path("liveness").asText().equals("alive") && one.has("knee")) {
                    known++;
                  }
                }
                return known == 3;
              });
    }
  }

  @Test
  @Tag("S11")
  void dataWrittenThroughOneServerAreReadThroughAnotherAtOnce() throws Exception {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice writer = open(initiator, 1);
        BlockDevice reader = open(initiator, 2)) {
      for (int round = 0; round < 24; round++) {
        byte[] block = new byte[4096];
        block[0] = (byte) round;
        long offset = (long) round * UNIT + 8192;
        writer.write(offset, ByteBuffer.wrap(block));
        byte[] seen = new byte[4096];
        reader.read(offset, ByteBuffer.wrap(seen));
        assertThat(seen[0]).isEqualTo((byte) round);
      }
    }
  }

  @Test
  @Tag("S12")
  void aFlushThroughAnyServerSyncsOnlyThePrimariesThatHaveWrites() throws Exception {
    cluster.createVolume("cached", 6, 1, "cacheMode", "write-back");
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice writer = initiator.open(DeviceUrl.parse(cluster.server(1).url("cached")));
        BlockDevice flusher = initiator.open(DeviceUrl.parse(cluster.server(2).url("cached")))) {
      // The first write is durable, and has the server mark its cache as used.
      writer.write(0, ByteBuffer.wrap(new byte[4096]));
      flusher.flush();
      Map<String, Integer> before = syncs();
      writer.write(0, ByteBuffer.wrap(new byte[4096]));
      flusher.flush();
      Map<String, Integer> after = syncs();
      String owner =
          JSON.readTree(cluster.get(cluster.server(1), "/v1/volumes/cached/map"))
              .at("/partitions/0/server")
              .asText();
      after.replaceAll((server, syncs) -> syncs - before.get(server));
      assertThat(after).as("syncs, of which %s owes one", owner).containsEntry(owner, 1);
      assertThat(after.values().stream().mapToInt(Integer::intValue).sum()).isOne();
    }
  }

  /** How often each server has made its disk sync. */
  private static Map<String, Integer> syncs() throws Exception {
    Map<String, Integer> syncs = new TreeMap<>();
    for (RunningCluster.Server server : cluster.servers()) {
      syncs.put(server.id(), (int) Metrics.sum(server.admin(), "sandrift_store_flushes_total"));
    }
    return syncs;
  }

  private static BlockDevice open(Initiator initiator, int server) throws Exception {
    return initiator.open(DeviceUrl.parse(cluster.server(server).url("striped")));
  }
}
