package io.sandrift.server.disks;

import io.sandrift.server.store.DiskMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The device beneath a mounted file system, as Linux counts its I/O.
 *
 * @param statistics its file {@code stat} in sysfs
 */
record BlockDevice(Path statistics) {
  private static final int COMPLETED_READS = 0;
  private static final int COMPLETED_WRITES = 4;

  /** The count of sectors stands so many fields behind that of its requests. */
  private static final int TO_SECTORS = 2;

  private static final int SECTORS_OF_ACCESS = DiskMeter.ACCESS_BYTES / 512;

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
    return counters().stream().mapToLong(all -> all[COMPLETED_WRITES]).findAny();
  }

  /** Its reads and writes so far, each counted by requests and by their length. */
  List<Long> accesses() {
    return counters().stream()
        .flatMap(
            all ->
                Stream.of(COMPLETED_READS, COMPLETED_WRITES)
                    .flatMap(at -> Stream.of(all[at], all[at + TO_SECTORS] / SECTORS_OF_ACCESS)))
        .toList();
  }

  private Optional<long[]> counters() {
    try {
      String[] fields = Files.readString(statistics).strip().split(" +");
      return Optional.of(Stream.of(fields).mapToLong(Long::parseLong).toArray())
          .filter(all -> all.length > COMPLETED_WRITES + TO_SECTORS);
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }
}
