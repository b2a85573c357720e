package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a mounted Btrfs file system and its devices in sysfs. The usual ways fail: its {@code
 * st_dev} names no block device, and a sandboxed server may not see {@code /dev}.
 */
public final class Btrfs {

  private Btrfs() {}

  /**
   * The directories of its devices in sysfs; none if it isn't found.
   *
   * @param source what was mounted, such as {@code /dev/sdb1} or {@code /dev/mapper/data}
   */
  public static List<Path> devices(Path sys, Path source) throws IOException {
    Optional<Path> found = directory(sys, source);
    return found.isEmpty() ? List.of() : entries(found.get().resolve("devices"));
  }

  /** Its directory, which is named by its UUID. */
  static Optional<Path> directory(Path sys, Path source) throws IOException {
    String name =
        String.valueOf((Files.exists(source) ? source.toRealPath() : source).getFileName());
    for (Path each : entries(sys.resolve("fs/btrfs"))) {
      for (Path device : entries(each.resolve("devices"))) {
        Path mapped = device.resolve("dm/name");
        if (device.endsWith(name)
            || (Files.exists(mapped) && Files.readString(mapped).strip().equals(name))) {
          return Optional.of(each);
        }
      }
    }
    return Optional.empty();
  }

  private static List<Path> entries(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }
}
