package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockDeviceTest {
  @TempDir Path sysfs;

  @Test
  void aDeviceThatHasOnlyReadShowsNoWrites() throws IOException {
    assertThat(withStatistics("9 0 72 1 0 0 0 0 0 0 0").completedWrites()).hasValue(0);
  }

  @Test
  void aDeviceThatCountsNothingIsNotTakenToStandStill() throws IOException {
    BlockDevice device = withStatistics("0 0 0 0 0 0 0 0 0 0 0");
    long first = device.completedWrites().orElseThrow();

    await().until(() -> device.completedWrites().orElseThrow() > first);
  }

  private BlockDevice withStatistics(String line) throws IOException {
    return new BlockDevice(List.of(Files.writeString(sysfs.resolve("stat"), line)));
  }
}
