package io.sandrift.acceptance.upgrade;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compression beside a release that doesn't have it. See {@link RollingUpgradeIT} for {@code
 * SANDRIFT_PREVIOUS}.
 */
@EnabledIfEnvironmentVariable(named = "SANDRIFT_PREVIOUS", matches = ".+")
@Tag("D8")
@Tag("long")
@Timeout(300)
class CompressionUpgradeIT {
  private final List<String> previous = List.of("-cp", System.getenv("SANDRIFT_PREVIOUS"));

  @TempDir Path directory;

  private RunningCluster cluster;
  private Server server;
  private TestVolume volume;

  @BeforeEach
  void upgradeAServerWithData() throws Exception {
    cluster = RunningCluster.empty(directory);
    server = cluster.joinFrom(previous, "server-1");
    server.setVariable("SANDRIFT_STORE_COLD_AFTER", "1s");
    cluster.createVolume("files", 8 * MIB);
    volume = new TestVolume(server.url("files"));
    volume.write(1, 0, 8 * MIB);
    restart(ClassArchive.options());
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void thePreviousReleaseRefusesCompressedDataAndOpensThemOnceTheyArePlain() throws Exception {
    run(0, "volume set files --compression cold");
    cluster.awaitOutput("volume show files", "Compressed +8MiB", Sandrift.DEADLINE);

    assertThatThrownBy(() -> restart(previous)).hasMessageContaining("says format 19");

    server.restartFrom(ClassArchive.options());
    volume.assertHolds(1, 0, 8 * MIB);
    run(0, "volume set files --compression off");
    await().atMost(Sandrift.DEADLINE).until(() -> !run(0, "cluster capacity").contains("SAVED"));
    restart(previous);
    volume.assertHolds(1, 0, 8 * MIB);
  }

  @Test
  void compressionIsRefusedWhileAServerOfThePreviousReleaseRuns() throws Exception {
    cluster.joinFrom(previous, "server-2");

    assertThat(run(4, "volume set files --compression cold")).contains("server-2");
  }

  private void restart(List<String> release) throws Exception {
    assertThat(server.terminate()).isZero();
    server.restartFrom(release);
  }

  private String run(int exitCode, String command) {
    return Sandrift.runHere(server.admin(), exitCode, command);
  }
}
