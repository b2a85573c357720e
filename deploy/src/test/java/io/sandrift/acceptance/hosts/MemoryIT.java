package io.sandrift.acceptance.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many hosts request three times a server's memory for data, while another server, which holds half
 * of the data, hangs.
 */
@Tag("S1")
@Timeout(300)
@Tag("long")
@SideBySide
class MemoryIT {

  private static final String VOLUME = "memory";
  private static final int HOSTS = 8;
  private static final int DEPTH = 64;
  private static final int LENGTH = 256 << 10;
  private static final long DIRECT_MEMORY = 48L << 20;

  @TempDir Path directory;
  private RunningCluster cluster;
  private final List<Initiator> initiators = new ArrayList<>();
  private final List<BlockDevice> devices = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    cluster =
        RunningCluster.startWith(
            List.of(
                "-XX:MaxDirectMemorySize=" + DIRECT_MEMORY,
                // Same flags as in the sandrift script: Netty allocates outside Java's own count.
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dio.netty.tryReflectionSetAccessible=true"),
            2,
            directory);
    // With a second copy the requests would not pile up.
    cluster.createSingleCopy(VOLUME, DEPTH * LENGTH, 64);
    for (int i = 0; i < HOSTS; i++) {
      Initiator initiator = new Initiator(options(i));
      initiators.add(initiator);
      devices.add(initiator.open(DeviceUrl.parse(cluster.server(1).url(VOLUME))));
    }
  }

  /** Options of an initiator that drops a connection whose pings aren't answered. */
  private static InitiatorOptions options(int host) {
    InitiatorOptions usual = InitiatorOptions.DEFAULT;
    return new InitiatorOptions(
        new IscsiName("iqn.2026-01.test:host-" + host),
        null,
        null,
        usual.parameters(),
        DEPTH,
        usual.maxRedirects(),
        usual.connectTimeout(),
        usual.loginTimeout(),
        Duration.ofSeconds(120),
        usual.reconnectTimeout(),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5));
  }

  @AfterEach
  void stop() throws Exception {
    for (BlockDevice device : devices) {
      device.close();
    }
    initiators.forEach(Initiator::close);
    cluster.close();
  }

  @Test
  void readsThatPileUpBehindAHungServerDropNoConnection() throws Exception {
    whileTheOtherServerHangs(BlockDevice::readAsync);
  }

  @Test
  void writesThatPileUpBehindAServerThatHangsLeaveNoPingUnanswered() throws Exception {
    whileTheOtherServerHangs(BlockDevice::writeAsync);
  }

  /** One request of a host. */
  private interface Request {
    CompletableFuture<Void> begin(BlockDevice device, long offset, ByteBuffer data);
  }

  private void whileTheOtherServerHangs(Request request) throws Exception {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    String admin = cluster.server(1).admin();
    cluster.server(2).pause();
    try {
      for (BlockDevice device : devices) {
        ByteBuffer data = ByteBuffer.allocate(LENGTH);
        for (int i = 0; i < DEPTH; i++) {
          all.add(request.begin(device, (long) i * LENGTH, data.duplicate()));
        }
      }
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> Metrics.sum(admin, "sandrift_data_in_flight_waits_total") > 0);
      // Longer than any host waits for the answer to a ping.
      await()
          .during(Duration.ofSeconds(7))
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> Metrics.sum(admin, "sandrift_direct_buffers_bytes"),
              bytes -> bytes > DIRECT_MEMORY / 8 && bytes < DIRECT_MEMORY);
    } finally {
      cluster.server(2).resume();
    }
    CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(120, TimeUnit.SECONDS);
    // The last answer may arrive before the server has been notified that it was sent.
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> Metrics.sum(admin, "sandrift_data_in_flight_bytes"), bytes -> bytes == 0);
    String output = cluster.server(1).output();
    assertThat(output).doesNotContain("OutOf", "internal error");
    assertThat(output.split(" logged in to ", -1)).as("one login for each host").hasSize(HOSTS + 1);
  }
}
