package io.sandrift.server.disks;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The label file {@code sandrift/disk.json} of an added disk, which identifies the disk, its server
 * and its cluster. The store and the replicas' metadata are in the same {@code sandrift} directory,
 * so they can't be written to an empty mount point by mistake.
 *
 * @param dataId of the server's data directory, for the case that it is lost
 * @param dataMount the mount point that held the data directory, to tell a lost one from one that
 *     isn't mounted; null if unknown
 */
public record DiskLabel(
    UUID id, UUID cluster, ServerId server, UUID dataId, @Nullable String dataMount) {
  private static final Logger LOG = LoggerFactory.getLogger(DiskLabel.class);
  private static final int FORMAT = 1;

  /** The label that a disk of this server should have now. */
  static DiskLabel of(UUID id, DiskSetup setup) throws IOException {
    return new DiskLabel(
        id,
        setup.cluster(),
        setup.server(),
        setup.dataId(),
        mountPointOf(setup.dataDirectory()).toString());
  }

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

  /** The labels below {@code root} that can be read, by their mount points. Blocks on the disks. */
  public static Map<Path, DiskLabel> below(Path root) {
    Map<Path, DiskLabel> labels = new TreeMap<>();
    try {
      for (Path mount : mountsBelow(root)) {
        readable(mount).ifPresent(label -> labels.put(mount, label));
      }
      return labels;
    } catch (IOException e) {
      return Map.of();
    }
  }

  private static Optional<DiskLabel> readable(Path mount) {
    try {
      return read(mount);
    } catch (IOException e) {
      LOG.debug("{} can't be read: {}", file(mount), e.toString());
      return Optional.empty();
    }
  }

  /** Whether both disks belong to one server. */
  boolean hasOwnerOf(DiskLabel other) {
    return cluster.equals(other.cluster) && server.equals(other.server);
  }

  /** The directories in which disks may be mounted. Touches none of them. */
  public static List<Path> mountsBelow(Path root) throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /** Whether the data directory had a file system of its own, and isn't on it now. */
  public boolean lacksDataMount(Path dataDirectory) throws IOException {
    return dataMount != null
        && !dataMount.equals("/")
        && !dataMount.equals(mountPointOf(dataDirectory).toString());
  }

  /** The mount point of the file system that holds a path, or would hold it. */
  private static Path mountPointOf(Path path) throws IOException {
    Path at = path.toAbsolutePath();
    while (Files.notExists(at) && at.getParent() != null) {
      at = at.getParent();
    }
    at = at.toRealPath();
    while (at.getParent() != null && NewDisks.device(at.getParent()).equals(NewDisks.device(at))) {
      at = at.getParent();
    }
    return at;
  }

  void write(Path mount) throws IOException {
    DurableFiles.replace(file(mount), Json.stored(FORMAT, this));
    DurableFiles.syncDirectory(mount);
  }
}
