package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether a file system was unmounted and mounted again, which empties its page cache.
 *
 * <p>Linux's mount ids won't do: a restarted container gets a new one, although nothing was lost.
 * But ext4, XFS, Btrfs and F2FS make a directory in {@code /sys/fs} when they are first mounted,
 * and remove it with their last mount. Each such directory gets a new inode number.
 *
 * <p>Two other cases are known. ZFS is unmounted only with all its writes, and tmpfs keeps nothing,
 * not even the record of a run. And the root file system, as of a container, stays mounted while
 * the first process runs.
 */
final class MountId {

  private static final Logger LOG = LoggerFactory.getLogger(MountId.class);
  private static final Path SYS = Path.of("/sys");
  private static final int START_TIME_AFTER_NAME = 20;

  private MountId() {}

  /** The id of the file system that holds the directory; empty if it is unknown. */
  static String of(Path directory) {
    try {
      FileStore store = Files.getFileStore(directory);
      long device = (Long) Files.getAttribute(directory, "unix:dev");
      String id = find(SYS, store.type(), device, Path.of(store.name()));
      return id.isEmpty() && store.equals(Files.getFileStore(Path.of("/"))) ? firstProcess() : id;
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
      LOG.debug("The mount of {} is unknown, so each crash counts as a power cut", directory, e);
      return "";
    }
  }

  /**
   * @param device the directory's {@code st_dev}
   * @param source what was mounted, such as {@code /dev/sdb1}
   */
  static String find(Path sys, String type, long device, Path source) throws IOException {
    if (type.equals("zfs") || type.equals("tmpfs")) {
      return type;
    }
    Optional<Path> entry =
        type.equals("btrfs") ? Btrfs.directory(sys, source) : ofBlockDevice(sys, type, device);
    return entry.isEmpty() ? "" : String.valueOf(Files.getAttribute(entry.get(), "unix:ino"));
  }

  /** When process 1 began. */
  private static String firstProcess() throws IOException {
    String stat = Files.readString(Path.of("/proc/1/stat"), StandardCharsets.ISO_8859_1);
    return "root-" + stat.substring(stat.lastIndexOf(')')).split(" ", -1)[START_TIME_AFTER_NAME];
  }

  /** Doesn't go by {@code /sys/dev/block}, which some containers hide. */
  private static Optional<Path> ofBlockDevice(Path sys, String type, long device)
      throws IOException {
    long major = (device >>> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
    Path mounted = sys.resolve("fs/" + (type.startsWith("ext") ? "ext4" : type));
    for (String name : Objects.requireNonNullElse(mounted.toFile().list(), new String[0])) {
      Path number = sys.resolve("class/block/" + name + "/dev");
      if (Files.exists(number) && Files.readString(number).strip().equals(major + ":" + minor)) {
        return Optional.of(mounted.resolve(name));
      }
    }
    return Optional.empty();
  }
}
