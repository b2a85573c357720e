package io.sandrift.acceptance.powercuts;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.PythonScripts;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the scripts in {@code src/test/python}, which need root, FUSE and loop devices. With {@code
 * -Dsandrift.proofs=true}, the busy cluster suffers all ten faults, and the test harness shows that
 * it finds lost writes.
 */
@Tag("S12")
@Tag("long")
class VolatileDrivesIT {

  private static final String FAULTS =
      Proofs.sampleOrAll(
          "--work 4 rewritten", "all one again chain killed two lone rewritten checkpoint replay");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @BeforeAll
  static void requireDrives() throws Exception {
    PythonScripts.requireDrives();
  }

  @Test
  void noCommandIsAcknowledgedWhoseCopiesLostItBeforeItsFlush() throws Exception {
    run("in_flight.py").expectSuccess();
  }

  @Test
  void neitherAPowerCutNorAStaleCopyMakesBadBlocksPassForGood() throws Exception {
    run("rot.py").expectSuccess();
  }

  @Test
  void aBusyClusterKeepsItsDurableWritesAndSnapshots() {
    Seeds.each(
        1,
        seed -> {
          String fileSystem = (seed & 2) == 0 ? "xfs" : "ext4";
          int sector = (seed & 4) == 0 ? 4096 : 512;
          run("power_cuts.py --seed %d --file-system %s --sector %d %s"
                  .formatted(seed, fileSystem, sector, FAULTS))
              .expectSuccess();
        });
  }

  /**
   * Any other flush of a drive can hide the fault for a round. The script ends at its first
   * finding. Other files are synced, since a disk that loses its counter isn't read at all.
   */
  @Test
  @EnabledIfSystemProperty(named = "sandrift.proofs", matches = "true")
  void serversThatSkipTheirSyncsAreFoundOut() throws Exception {
    Tool.Result control =
        run("power_cuts.py --skip-syncs */write-log --work 1" + " rewritten".repeat(10));

    assertThat(control.output())
        .containsPattern("WRONG: .*(sectors are wrong|a read ends with sense 3/)");
    assertThat(control.exitCode()).isOne();
  }

  private Tool.Result run(String script) throws Exception {
    return PythonScripts.run(directory, script);
  }
}
