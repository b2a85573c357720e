package io.sandrift.server.hosting.disks;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The file {@code sandrift/disk.json} of an added disk, which says whose disk it is. The store and
 * the ledger are in the same directory, so an empty mount point has no place to write them.
 *
 * @param dataId of the server's data directory, for the case that it is lost
 */
public record DiskLabel(UUID id, UUID cluster, ServerId server, UUID dataId) {
  private static final int FORMAT = 1;

  static Path directory(Path mount) {
    return mount.resolve("sandrift");
  }

  static Path file(Path mount) {
    return directory(mount).resolve("disk.json");
  }

  /** Empty if there is no label. Blocks on the disk. */
  public static Optional<DiskLabel> read(Path mount) throws IOException {
    try {
      return Optional.of(Json.readStored(Files.readAllBytes(file(mount)), FORMAT, DiskLabel.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** The directories in which disks may be mounted. Touches none of them. */
  public static List<Path> mountsBelow(Path root) throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  void write(Path mount) throws IOException {
    DurableFiles.replace(file(mount), Json.stored(FORMAT, this));
    DurableFiles.syncDirectory(mount);
  }
}
