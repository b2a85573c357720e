package io.sandrift.server.disks;

import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks whether a path may become a disk of this server, and initializes it with a label and an
 * empty store. It also erases a removed disk. Blocks on that disk.
 */
final class NewDisks {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  private final DiskSetup setup;

  NewDisks(DiskSetup setup) {
    this.setup = setup;
  }

  static String nameOf(Path mount) {
    return String.valueOf(mount.getFileName());
  }

  /**
   * Changes nothing.
   *
   * @param others the paths of the other disks, and of those that are added with it
   * @param mayShare whether a plain directory is accepted
   * @return false if the path is one of the server's disks already
   */
  boolean check(Path mount, DiskList list, Collection<Path> others, boolean mayShare)
      throws IOException {
    if (!setup.root().equals(mount.getParent())) {
      throw refusal(
          mount,
          "is not directly below %s; mount it there, or change store.disks"
              .formatted(setup.root()));
    }
    if (!Files.isDirectory(mount)) {
      throw refusal(mount, "is no directory on " + setup.server());
    }
    Optional<DiskLabel> label = DiskLabel.read(mount);
    if (label
        .flatMap(
            found -> list.find(entry -> entry.id().equals(found.id()) && !entry.use().isGivenUp()))
        .isPresent()) {
      return false;
    }
    if (label.isPresent()) {
      requireUnused(mount, label.get());
    }
    if (!mayShare) {
      requireOwnFileSystem(mount, others);
    }
    String name = nameOf(mount);
    if (!NAME.matcher(name).matches()) {
      throw refusal(mount, "needs a name of letters, digits, '.', '_' and '-'");
    }
    if (list.find(entry -> entry.name().equals(name)).isPresent()) {
      throw refusal(
          mount,
          "has the name of another disk; mount it elsewhere, or first run 'sandrift disk remove %s:%s'"
              .formatted(setup.server(), name));
    }
    if (label.isEmpty()) {
      requireEmpty(mount);
    }
    if (!Files.isWritable(mount)) {
      throw refusal(
          mount,
          "can't be written; run 'chown %s %s'".formatted(System.getProperty("user.name"), mount));
    }
    return true;
  }

  /** A label without a counter or data is left by an addition or a removal that was cut short. */
  private void requireUnused(Path mount, DiskLabel label) throws IOException {
    String wipe = "; to reuse it, make a new file system on it";
    if (!label.cluster().equals(setup.cluster())) {
      throw refusal(mount, "is a disk of another cluster" + wipe);
    }
    if (!label.server().equals(setup.server())) {
      throw refusal(mount, "is a disk of server " + label.server() + wipe);
    }
    if (Files.exists(DiskCounters.file(mount)) || hasExtents(mount)) {
      throw refusal(
          mount,
          "is not in this server's list, but has its data. If the server was restored, see 'Restoring a data directory' in the manual's page on recovery. If the disk was removed, its data are out of date"
              + wipe);
    }
  }

  private static boolean hasExtents(Path mount) throws IOException {
    return DiskLabel.mountsBelow(AddedDisk.storeOf(mount)).stream()
        .anyMatch(file -> nameOf(file).startsWith("extents-"));
  }

  private void requireOwnFileSystem(Path mount, Collection<Path> others) throws IOException {
    if (device(mount).equals(device(setup.root()))) {
      throw refusal(
          mount, "is not a mount point; mount a disk there, or pass --directory for a trial");
    }
    for (Path other :
        Stream.concat(Stream.of(Path.of("/"), setup.dataDirectory()), others.stream()).toList()) {
      if (!other.equals(mount) && Files.exists(other) && pool(mount).equals(pool(other))) {
        throw refusal(mount, "shares its file system with " + other + "; each disk needs its own");
      }
    }
  }

  private static String pool(Path path) throws IOException {
    return Mount.of(path).map(Mount::pool).orElse(device(path).toString());
  }

  private static void requireEmpty(Path mount) throws IOException {
    for (Path entry : DiskLabel.mountsBelow(mount)) {
      boolean isUnlabelled =
          entry.equals(DiskLabel.directory(mount))
              && DiskLabel.mountsBelow(entry).stream()
                  .allMatch(file -> nameOf(file).equals("disk.json.new"));
      if (!isUnlabelled && !nameOf(entry).equals("lost+found")) {
        throw refusal(mount, "is not empty: it has " + nameOf(entry));
      }
    }
  }

  /** Whether the data directory is on the system's own file system. */
  boolean isDataDirectoryOnSystemDisk() throws IOException {
    return device(setup.dataDirectory()).equals(device(Path.of("/")));
  }

  static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }

  /** Writes a new label and an empty store. */
  DiskLabel label(Path mount) throws IOException, StoreException {
    Path directory = DiskLabel.directory(mount);
    if (Files.notExists(directory)) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    DiskLabel label = DiskLabel.of(UUID.randomUUID(), setup);
    label.write(mount);
    deleteTree(AddedDisk.storeOf(mount));
    ExtentStore.open(AddedDisk.storeOf(mount), setup.options()).close();
    DurableFiles.syncDirectory(directory);
    return label;
  }

  /**
   * Erases a disk that was emptied and closed, unless another disk is mounted there by now. The
   * label goes last, so that this can be repeated after a crash.
   */
  static void erase(Path mount, UUID id) throws IOException {
    if (DiskLabel.read(mount).filter(label -> label.id().equals(id)).isEmpty()) {
      return;
    }
    Files.deleteIfExists(DiskCounters.file(mount));
    for (Path entry : DiskLabel.mountsBelow(DiskLabel.directory(mount))) {
      if (!entry.equals(DiskLabel.file(mount))) {
        deleteTree(entry);
      }
    }
    deleteTree(DiskLabel.directory(mount));
    DurableFiles.syncDirectory(mount);
  }

  private static void deleteTree(Path top) throws IOException {
    if (Files.exists(top)) {
      try (Stream<Path> tree = Files.walk(top)) {
        for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  private static DiskRefusal refusal(Path mount, String why) {
    return new DiskRefusal(mount + " " + why);
  }
}
