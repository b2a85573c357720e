package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.VolumeName;
import java.nio.file.Path;
import java.time.Duration;

/** A single server inside the test's process, where a restart takes little time. */
public final class NodeHere implements AutoCloseable {
  private final Node node;
  private final Running running;

  public NodeHere(Path data, SettingsReader settings) throws Exception {
    node =
        new Node(
            settings
                .flag(ServerSettings.DATA_DIR, data.toString())
                .flag(ServerSettings.SERVER_ID, "one")
                .flag(ServerSettings.PORTALS, "127.0.0.1:0")
                .flag(ServerSettings.ADMIN_ADDRESS, "127.0.0.1:0")
                .conclude(),
            "test",
            volume -> {});
    running = node.start();
  }

  public String portal() {
    return running.self().portals().get(0).toString();
  }

  public String run(String command) {
    return run(0, command);
  }

  public String run(int exitCode, String command) {
    return Sandrift.runHere(running.self().admin(), exitCode, command);
  }

  public void eventually(String command, String pattern) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(250))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(run(command)).containsPattern(pattern));
  }

  public TestVolume volume(String name) {
    return new TestVolume("iscsi://" + portal() + "/" + VolumeName.TARGET_PREFIX + name + "/0");
  }

  @Override
  public void close() {
    node.close();
  }
}
