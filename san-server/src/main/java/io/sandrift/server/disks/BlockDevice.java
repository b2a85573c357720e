package io.sandrift.server.disks;

import io.sandrift.server.store.health.DiskMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Reads the I/O counters that Linux keeps for the block devices beneath a mounted file system. They
 * help to tell a slow disk from a hung one, and show the I/O of all processes.
 *
 * @param statistics the devices' {@code stat} files in sysfs; empty if Linux shows none, as for ZFS
 */
record BlockDevice(List<Path> statistics) {
  private static final int COMPLETED_READS = 0;
  private static final int COMPLETED_WRITES = 4;

  /** The count of sectors stands so many fields behind that of its requests. */
  private static final int TO_SECTORS = 2;

  private static final int SECTORS_OF_ACCESS = DiskMeter.ACCESS_BYTES / 512;

  /** Stands in for the count of a device that has none. */
  private static final AtomicLong ALWAYS_GROWING = new AtomicLong();

  /**
   * Returns empty for a plain directory, whose device also works for others. Blocks on the disk.
   */
  static Optional<BlockDevice> mountedAt(Path mount) throws IOException {
    Object number = Files.getAttribute(mount, "unix:dev");
    Optional<Mount> found = Mount.of(mount);
    if (found.isEmpty() || Files.getAttribute(mount.resolve(".."), "unix:dev").equals(number)) {
      return Optional.empty();
    }
    List<Path> devices = found.get().devices(Mount.SYS);
    return devices.isEmpty() && !found.get().type().equals("zfs")
        ? Optional.empty()
        : Optional.of(new BlockDevice(devices.stream().map(each -> each.resolve("stat")).toList()));
  }

  /**
   * A number that grows while writes complete. Without statistics it always grows, so that a long
   * flush isn't taken for a hang. Returns empty if a device is gone. Never waits for the disk.
   */
  OptionalLong completedWrites() {
    if (statistics.isEmpty()) {
      return OptionalLong.of(ALWAYS_GROWING.incrementAndGet());
    }
    // A mount has read something, but older kernels count nothing for NVMe with native multipath.
    return counters().stream()
        .mapToLong(
            all ->
                Arrays.stream(all).sum() == 0
                    ? ALWAYS_GROWING.incrementAndGet()
                    : all[COMPLETED_WRITES])
        .findAny();
  }

  List<Path> inSysfs() {
    return statistics.stream().map(file -> file.resolveSibling("")).toList();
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
    long[] sums = new long[COMPLETED_WRITES + TO_SECTORS + 1];
    try {
      for (Path file : statistics) {
        String[] fields = Files.readString(file).strip().split(" +");
        if (fields.length < sums.length) {
          return Optional.empty();
        }
        Arrays.setAll(sums, i -> sums[i] + Long.parseLong(fields[i]));
      }
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
    return statistics.isEmpty() ? Optional.empty() : Optional.of(sums);
  }
}
