package io.sandrift.acceptance.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.CacheModes;
import io.sandrift.acceptance.FragileCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A disk hangs inside a write that an event loop makes itself. The host never pings, so only the
 * server can make it move. The pause is printed, not asserted.
 */
@Tag("S12")
@Tag("long")
@Timeout(300)
class HungDiskIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(45);
  private static final Duration NEVER = Duration.ofMinutes(10);
  private static final InitiatorOptions TRUSTING =
      InitiatorOptions.DEFAULT
          .withTimeouts(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT)
          .withKeepAlive(NEVER, NEVER);

  @TempDir static Path directory;
  private static FragileCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = FragileCluster.start(directory);
    cluster.running().sandrift("policy", "set", "default", "round-robin");
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @Test
  void theHostOfABlockedLoopMovesToAnotherServer() throws Exception {
    Server hung = create("db", 2);
    int logged = hung.output().length();
    try (Initiator initiator = new Initiator(TRUSTING);
        BlockDevice disk = initiator.open(cluster.group().url("db"))) {
      // On a busy machine the store may leave the write to another thread.
      for (int attempt = 1;
          hung.output().indexOf("their threads wait for the disk", logged) < 0;
          attempt++) {
        assertThat(attempt).as("attempts to block a loop").isLessThanOrEqualTo(5);
        awaitPreferredPrimary("db");
        moveSession("db", hung);
        warmUp(disk);
        cluster.disk(hung).hang();
        long began = System.nanoTime();

        disk.write(0, block(2));

        System.out.printf("the host paused for %.1f s%n", (System.nanoTime() - began) / 1e9);
        disk.write(0, block(3));
        cluster.disk(hung).repair();
        cluster.running().awaitWhole("db");
      }
      ByteBuffer read = ByteBuffer.allocate(4096);
      disk.read(0, read);
      assertThat(read.clear()).as("after the hung write has landed").isEqualTo(block(3));
    } finally {
      cluster.disk(hung).repair();
    }
  }

  @Test
  void aHungWriteOfASingleCopyMakesOtherServersLeadTheReplicatedVolumes() throws Exception {
    Server hung = create("single", 1);
    cluster.running().createVolume("wide", Map.of("sizeBytes", 16 << 20, "replicas", 2));
    try (Initiator initiator = new Initiator(TRUSTING);
        BlockDevice disk = initiator.open(DeviceUrl.parse(hung.url("single")))) {
      cluster.running().awaitWhole("wide");
      warmUp(disk);
      int logged = hung.output().length();
      cluster.disk(hung).hang();

      disk.writeAsync(0, block(2));

      await()
          .atMost(Duration.ofSeconds(25)) // less than it takes to notice a hung sync
          .untilAsserted(
              () ->
                  assertThat(hung.output().substring(logged)).contains("its disk doesn't answer"));
      cluster.disk(hung).repair();
      cluster.running().awaitWhole("wide");
    } finally {
      cluster.disk(hung).repair();
    }
  }

  /** Returns the primary of the volume's only partition. Event loops make its cached writes. */
  private static Server create(String volume, int replicas) throws Exception {
    cluster.running().createVolume(volume, 1, replicas, "cacheMode", CacheModes.WRITE_BACK);
    cluster.running().awaitWhole(volume);
    awaitPreferredPrimary(volume);
    return cluster.copies().primaryOf(volume);
  }

  /** A block's first writes, and those after slow ones, are left to the store's threads. */
  private static void warmUp(BlockDevice disk) throws Exception {
    for (int i = 0; i < 256; i++) {
      disk.write(0, block(1));
    }
  }

  /** Otherwise the lead would return to the first replica in the middle of a test. */
  private static void awaitPreferredPrimary(String volume) {
    await().atMost(TIMEOUT).until(() -> cluster.copies().isLedByItsFirstReplica(volume));
  }

  private static void moveSession(String volume, Server to) throws Exception {
    JsonNode session =
        new ObjectMapper()
            .readTree(cluster.running().get(to, "/v1/sessions?volume=" + volume))
            .at("/sessions/0");
    if (!session.path("server").asText().equals(to.id())) {
      cluster.running().sandrift("session", "move", session.path("id").asText(), "--to", to.id());
    }
  }

  private static ByteBuffer block(int value) {
    byte[] bytes = new byte[4096];
    Arrays.fill(bytes, (byte) value);
    return ByteBuffer.wrap(bytes);
  }
}
