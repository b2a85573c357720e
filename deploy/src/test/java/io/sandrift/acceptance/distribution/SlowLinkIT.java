package io.sandrift.acceptance.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests servers whose hosts wait for the link, which the kernel's pacing makes slow. */
@Timeout(600)
@EnabledOnOs(OS.LINUX)
@Tag("long")
class SlowLinkIT {

  private static final Duration SOON = Duration.ofSeconds(120);

  @TempDir private Path data;

  @Test
  @Tag("S1")
  void loadAndWhyNameALinkThatIsSlowerThanItShouldBe() throws Exception {
    RunningServer.start(data).close();
    try (RunningServer server =
            RunningServer.startWithSettings(
                RunningServer.measuring(),
                data,
                "--zookeeper-embedded-port",
                "0",
                "--load-simulated-link",
                "20",
                "--load-network-speed",
                "80");
        Initiator one = new Initiator(InitiatorOptions.DEFAULT);
        Initiator other = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice first = one.open(DeviceUrl.parse(server.url()));
        BlockDevice second = other.open(DeviceUrl.parse(server.url()))) {
      for (int depth = 0; depth < 4; depth++) {
        keepReading(first, ByteBuffer.allocateDirect(64 << 10));
        keepReading(second, ByteBuffer.allocateDirect(64 << 10));
      }

      await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThat(Sandrift.runHere(server.admin(), 0, "load"))
                      .contains("Impaired: the link of server server-1 to its hosts"));
      assertThat(Sandrift.runHere(server.admin(), 0, "volume why demo"))
          .contains("on the link between server-1 and its hosts");
    }
  }

  private static void keepReading(BlockDevice device, ByteBuffer buffer) {
    device.readAsync(0, buffer.clear()).thenRun(() -> keepReading(device, buffer));
  }
}
