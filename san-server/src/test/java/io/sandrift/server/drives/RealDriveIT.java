package io.sandrift.server.drives;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link DriveContractTest} on real file systems. Needs root, FUSE, loop devices and gcc. */
@Tag("long")
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"xfs", "ext4"})
class RealDriveIT extends DriveContractTest {

  @Parameter String fileSystem;

  private RealDrive drive;

  @Override
  FaultyFile newFile() throws Exception {
    assumeTrue(
        Files.isWritable(Path.of("/dev/fuse")) && Files.isWritable(Path.of("/dev/loop-control")),
        "needs root, FUSE and loop devices");
    Program.GCC.require();
    Program.XFSPROGS.require();
    Program.E2FSPROGS.require();
    drive = new RealDrive(directory);
    drive.mount(fileSystem);
    return drive;
  }

  /** XFS has them since Linux 5.18, and ext4 since 6.16. */
  @Override
  boolean hasLargeFolios() {
    int[] kernel =
        Arrays.stream(System.getProperty("os.version").split("\\D+", -1))
            .limit(2)
            .mapToInt(Integer::parseInt)
            .toArray();
    return Arrays.compare(kernel, fileSystem.equals("xfs") ? new int[] {5, 18} : new int[] {6, 16})
        >= 0;
  }

  @AfterEach
  @Override
  void close() throws IOException {
    super.close();
    if (drive != null) {
      drive.unmount();
    }
  }
}
