package io.sandrift.acceptance.disks;

import io.sandrift.acceptance.Proofs;
import io.sandrift.acceptance.PythonScripts;
import io.sandrift.load.Program;
import io.sandrift.load.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interrupts {@code disk rotate-key} with kills and power cuts, using the real cryptsetup. The
 * scripts need root, FUSE and loop devices, but no device-mapper. With {@code
 * -Dsandrift.proofs=true}, each kind of fault meets every step, and not only every fifth.
 */
@Tag("long")
class DiskKeyRotationIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @BeforeAll
  static void requireDrives() throws Exception {
    PythonScripts.requireDrives();
    Program.CRYPTSETUP.require();
  }

  @Test
  void noInterruptionLeavesADiskThatItsMachineCannotUnlock() {
    Seeds.each(
        1,
        seed ->
            PythonScripts.run(
                    directory,
                    "disk_key_cuts.py --seed %d --every %d killed lost torn repeated killed-twice"
                        .formatted(seed, Proofs.sampleOrAll(5, 1)))
                .expectSuccess());
  }

  @Test
  void aClusterChangesItsKeyWhileAHostWrites() throws Exception {
    PythonScripts.run(directory, "disk_key_cluster.py two-machines").expectSuccess();
  }

  @Test
  void theSavedKeysOpenAllDisksAfterTheLossOfTheOnlySystemDisk() throws Exception {
    PythonScripts.run(directory, "disk_key_cluster.py system-disk").expectSuccess();
  }
}
