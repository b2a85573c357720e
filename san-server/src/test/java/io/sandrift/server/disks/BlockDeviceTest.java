package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class BlockDeviceTest {
  @TempDir private Path directory;

  @Test
  void aPlainDirectoryHasNoDeviceOfItsOwn() throws IOException {
    assertThat(BlockDevice.mountedAt(Files.createDirectory(directory.resolve("d1")))).isEmpty();
  }

  @Test
  void aLargeMinorNumberIsPutTogetherFromBothItsParts() {
    assertThat(BlockDevice.name(0x3103e8)).isEqualTo("259:1000");
  }

  @Test
  void theFifthFieldCountsTheWrites() throws IOException {
    Path stat =
        Files.writeString(
            directory.resolve("stat"), "      11  12  13  14  15  16  17  18  19  20  21\n");

    assertThat(new BlockDevice(stat).completedWrites()).hasValue(15);
  }

  @Test
  void aDeviceThatIsGoneHasNoCount() {
    assertThat(new BlockDevice(directory.resolve("stat")).completedWrites()).isEmpty();
  }
}
