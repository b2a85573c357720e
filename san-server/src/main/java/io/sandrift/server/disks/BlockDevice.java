package io.sandrift.server.disks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The device beneath a mounted file system, as Linux counts its I/O.
 *
 * @param statistics its file {@code stat} in sysfs
 */
record BlockDevice(Path statistics) {
  private static final int COMPLETED_WRITES = 4;

  /**
   * Returns empty for a plain directory, whose device also works for others, and for a file system
   * without a single device, such as ZFS. Blocks on the disk.
   */
  static Optional<BlockDevice> mountedAt(Path mount) throws IOException {
    long number = (Long) Files.getAttribute(mount, "unix:dev");
    if (Files.getAttribute(mount.resolve(".."), "unix:dev").equals(number)) {
      return Optional.empty();
    }
    return Optional.of(Path.of("/sys/dev/block", name(number), "stat"))
        .filter(Files::exists)
        .map(BlockDevice::new);
  }

  /** Turns a device number of stat(2) into MAJOR:MINOR. */
  static String name(long number) {
    return (number >>> 8 & 0xfff) + ":" + ((number & 0xff) | (number >>> 12 & 0xfff00));
  }

  /** Returns empty if the device is gone. Never waits for the disk. */
  OptionalLong completedWrites() {
    try {
      String[] fields = Files.readString(statistics).strip().split(" +");
      return OptionalLong.of(Long.parseLong(fields[COMPLETED_WRITES]));
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
      return OptionalLong.empty();
    }
  }
}
