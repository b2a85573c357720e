package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.TestVolume.KIB;
import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A mirror between two sites that both compress. */
@Tag("S11")
@Tag("long")
@Timeout(300)
class CompressedMirrorsIT {
  private static final int SIZE = 8 * MIB;

  @TempDir Path directory;

  @Test
  void changesOfCompressedDataSurviveASwitchOverAndBack() throws Exception {
    try (RunningCluster east = start("east");
        RunningCluster west = start("west")) {
      east.createVolume("db", SIZE);
      volume(east).write(1, 0, SIZE);
      awaitCompressed(east);
      String token = run(east, "mirror token").lines().findFirst().orElseThrow();
      run(west, "mirror pair east " + token + " --as west");
      run(east, "mirror create shop db --to west --every 10s");
      awaitCompressed(west);

      changeAndSwitchOver(east, west, 2);
      changeAndSwitchOver(west, east, 3);
    }
  }

  private static void changeAndSwitchOver(RunningCluster from, RunningCluster to, int unit)
      throws Exception {
    volume(from).write(unit, (long) unit * MIB + 4 * KIB, 8 * KIB);
    volume(from).discard((unit + 3L) * MIB + 512, 100 * KIB);
    byte[] expected = volume(from).read(0, SIZE);
    run(to, "mirror sync shop");

    run(from, "mirror demote shop --force");
    run(to, "mirror promote shop");

    assertThat(Arrays.mismatch(volume(to).read(0, SIZE), expected)).isEqualTo(-1);
    volume(to).assertHolds(1, 0, MIB);
  }

  private RunningCluster start(String site) throws Exception {
    Path files = Files.createDirectory(directory.resolve(site));
    return RunningCluster.start(
        1, files, "--store-cold-after", "1s", "--volume-compression", "cold");
  }

  private static void awaitCompressed(RunningCluster site) {
    site.awaitOutput("volume show db", "Compressed +8MiB", Sandrift.DEADLINE);
  }

  private static String run(RunningCluster site, String command) {
    return Sandrift.runHere(site.liveAdmin(), 0, command);
  }

  private static TestVolume volume(RunningCluster site) {
    return new TestVolume(site.server(1).url("db"));
  }
}
