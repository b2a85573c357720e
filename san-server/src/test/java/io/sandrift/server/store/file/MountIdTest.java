package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class MountIdTest {

  /** Major 259, minor 300, as the C library packs them. */
  private static final long DEVICE = (259 << 8) | (300 & 0xff) | ((300 & ~0xff) << 12);

  private static final Path SOURCE = Path.of("/dev/nvme9n1p7");

  @TempDir Path sys;

  @Test
  void theIdChangesWithTheFileSystemsDirectoryInSysfs() throws IOException {
    linkDevice();
    Path entry = Files.createDirectories(sys.resolve("fs/xfs/nvme9n1p7"));
    String first = MountId.find(sys, "xfs", DEVICE, SOURCE);
    assertThat(MountId.find(sys, "xfs", DEVICE, SOURCE)).isEqualTo(first).isNotEmpty();

    Files.move(entry, sys.resolve("gone"));
    Files.createDirectory(entry);

    assertThat(MountId.find(sys, "xfs", DEVICE, SOURCE)).isNotEqualTo(first).isNotEmpty();
  }

  @Test
  void btrfsIsFoundByItsDevice() throws IOException {
    Files.createDirectories(sys.resolve("fs/btrfs/other/devices/sda"));
    Files.createDirectories(sys.resolve("fs/btrfs/ours/devices/nvme9n1p7"));

    assertThat(MountId.find(sys, "btrfs", 41, SOURCE))
        .isEqualTo(Files.getAttribute(sys.resolve("fs/btrfs/ours"), "unix:ino").toString());
  }

  @Test
  void btrfsOnLuksIsFoundWithoutItsDeviceFile() throws IOException {
    Path device = Files.createDirectories(sys.resolve("fs/btrfs/ours/devices/dm-3/dm"));
    Files.writeString(device.resolve("name"), "no-such-vault\n");

    assertThat(MountId.find(sys, "btrfs", 41, Path.of("/dev/mapper/no-such-vault")))
        .isEqualTo(Files.getAttribute(sys.resolve("fs/btrfs/ours"), "unix:ino").toString());
  }

  @Test
  void otherFileSystemsHaveNoId() throws IOException {
    linkDevice();

    assertThat(MountId.find(sys, "jfs", DEVICE, SOURCE)).isEmpty();
  }

  @Test
  void zfsKeepsItsId() throws IOException {
    assertThat(MountId.find(sys, "zfs", 41, Path.of("tank/data"))).isEqualTo("zfs");
  }

  private void linkDevice() throws IOException {
    Files.writeString(
        Files.createDirectories(sys.resolve("class/block/nvme9n1p7")).resolve("dev"), "259:300\n");
  }
}
