package io.sandrift.deploy.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.deploy.linux.Host;
import io.sandrift.server.disks.DeviceStack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is written to a partition table, while Linux has the partition 6 at sector 722944. */
class DiskGrowthTest {
  private static final long MIB = 1 << 20;
  private static final String EXTENDED =
      "label: dos\n/dev/sdx2 : start=      104448, size=      714752, type=5\n";

  @TempDir private Path directory;

  /** Each is a partition's number, and its new size in sectors. */
  private final List<String> resized = new ArrayList<>();

  @Test
  void aLogicalPartitionGrowsAfterItsExtendedOne() throws IOException {
    grow(EXTENDED + "/dev/sdx6 : start=      722944, size=       96256, type=83\n");

    assertThat(resized).containsExactly("2 917504", "6 299008");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/dev/sdx5 : start=      722944, size=       96256, type=83\n",
        "/dev/sdx6 : start=      106496, size=       96256, type=83\n",
        "/dev/sdx16 : start=      722944, size=       96256, type=83\n"
      })
  void aTableThatDiffersFromTheKernelsIsNotWritten(String logical) {
    assertThatThrownBy(() -> grow(EXTENDED + logical)).hasMessageContaining("restart");

    assertThat(resized).isEmpty();
  }

  private void grow(String table) throws IOException {
    Path drive = directory.resolve("sdx");
    Files.writeString(
        Files.createDirectories(drive.resolve("queue")).resolve("logical_block_size"), "512");
    Path partition = Files.createDirectory(drive.resolve("sdx6"));
    Files.writeString(partition.resolve("partition"), "6");
    Files.writeString(partition.resolve("start"), "722944");
    List<DeviceStack.Layer> layers =
        List.of(
            new DeviceStack.Layer(DeviceStack.Kind.DRIVE, drive, 500 * MIB, 500 * MIB),
            new DeviceStack.Layer(DeviceStack.Kind.PARTITION, partition, 47 * MIB, 147 * MIB));
    new DiskGrowth(new DiskPrograms(new Machine(table)), new BootFiles(directory, directory))
        .grow(new DeviceStack(directory, "xfs", 40 * MIB, layers));
  }

  /** Runs no program. */
  private final class Machine implements Host {
    private final String table;

    Machine(String table) {
      this.table = table;
    }

    @Override
    public Result run(Duration limit, List<String> command) {
      if (command.get(0).equals("sh")) {
        resized.add(command.get(4) + " " + command.get(3));
      }
      return new Result(0, command.contains("--dump") ? table : "", "");
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      return run(limit, command);
    }

    @Override
    public Optional<String> read(String path) {
      return Optional.empty();
    }

    @Override
    public List<String> list(String path) {
      return List.of();
    }
  }
}
