package io.sandrift.server.node.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A server's data directory, locked for this process, with the server's identity in {@code
 * server.json}. The store and the embedded ZooKeeper have subdirectories in it. Opened and closed
 * by the node's thread.
 */
public final class DataDirectory implements AutoCloseable {

  private static final int FORMAT = 1;

  /** The format once disks were added. An earlier version would serve their partitions as zeros. */
  private static final int FORMAT_WITH_DISKS = 2;

  /**
   * The free space that startup needs for its writes to the extent index and the embedded
   * ZooKeeper, with a margin.
   */
  private static final long MIN_FREE_BYTES = 8L << 20;

  private static final String STORE = "store";

  private final Path path;
  private final FileChannel lock;
  private final ServerId serverId;
  private final UUID dataId;

  private DataDirectory(Path path, FileChannel lock, ServerId serverId, UUID dataId) {
    this.path = path;
    this.lock = lock;
    this.serverId = serverId;
    this.dataId = dataId;
  }

  /**
   * Makes the directory if it's missing, and locks it.
   *
   * @param wantedId the server's id as set; empty for the one that is kept there, or a new one
   * @param newDataId the id that a new directory gets
   * @throws SetupException if another process has it, or it is another server's
   */
  public static DataDirectory open(Path directory, String wantedId, UUID newDataId)
      throws SetupException {
    Path path = directory.toAbsolutePath().normalize();
    FileChannel lock;
    try {
      Files.createDirectories(path);
      requireFree(path, path.toFile().getUsableSpace());
      PrivateFile.createDirectory(path.resolve(STORE));
      lock = lock(path);
    } catch (IOException e) {
      throw new SetupException(
          "data directory "
              + path
              + " can't be used ("
              + e
              + "); choose another data-dir, or give"
              + " this user the right to write there",
          e);
    }
    try {
      Path file = path.resolve("server.json");
      if (!Files.exists(file)) {
        if (Files.exists(path.resolve(STORE).resolve("store.json"))) {
          throw new SetupException(
              file
                  + " is missing, and there is a store beside it: as another server, this one would"
                  + " have no part in its volumes. Nothing was changed; restore it from a backup");
        }
        create(file, wantedId, newDataId);
      }
      JsonNode identity = Json.MAPPER.readTree(Files.readString(file));
      if (identity.path("format").asInt(Integer.MAX_VALUE) > FORMAT_WITH_DISKS) {
        throw new SetupException(
            file + " is of a newer version, or damaged; run the version that wrote it");
      }
      ServerId id = new ServerId(identity.required("id").asText());
      if (!wantedId.isEmpty() && !wantedId.equals(id.value())) {
        throw new SetupException(
            "data directory "
                + path
                + " belongs to server '"
                + id
                + "', but server.id is '"
                + wantedId
                + "'; set server.id to '"
                + id
                + "', or choose another data-dir");
      }
      return new DataDirectory(
          path, lock, id, UUID.fromString(identity.required("dataId").asText()));
    } catch (IOException | IllegalArgumentException e) {
      closeQuietly(lock);
      throw new SetupException(
          path.resolve("server.json") + " can't be read (" + e + "); restore it from a backup", e);
    } catch (SetupException e) {
      closeQuietly(lock);
      throw e;
    }
  }

  /** Whether no server has ever started on it. It may be a mount point without its disk. */
  public static boolean isNew(Path directory) {
    return Files.notExists(directory.resolve("server.json"))
        && Files.notExists(directory.resolve(STORE).resolve("store.json"));
  }

  public Path path() {
    return path;
  }

  /**
   * Durably raises the directory's format, so that older versions, which don't know added disks,
   * refuse to start on it.
   */
  public void noteAddedDisks() {
    Path file = path.resolve("server.json");
    try {
      ObjectNode identity = Json.read(Files.readAllBytes(file), ObjectNode.class);
      if (identity.path("format").asInt() < FORMAT_WITH_DISKS) {
        DurableFiles.replace(file, Json.bytes(identity.put("format", FORMAT_WITH_DISKS)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(file + " can't be written: " + e, e);
    }
  }

  public ServerId serverId() {
    return serverId;
  }

  /** The id that distinguishes this directory from every other server's. */
  public UUID dataId() {
    return dataId;
  }

  public Path store() {
    return path.resolve(STORE);
  }

  /** The directory of the audit log. */
  public Path audit() {
    return path.resolve("audit");
  }

  /** Inside the store's directory, like the ledger. */
  public Path lineages() {
    return store().resolve("lineages");
  }

  public Path trends() {
    return path.resolve("trends");
  }

  public Path zookeeperAccess() {
    return path.resolve("zookeeper-access");
  }

  public Path zookeeper() {
    return path.resolve("zookeeper");
  }

  /** The password of the embedded ZooKeeper. */
  public Path zookeeperPassword() {
    return path.resolve(ZooKeeperAccess.PASSWORD_FILE);
  }

  /** Lets another process have the directory. May be called twice. */
  @Override
  public void close() {
    closeQuietly(lock);
  }

  /**
   * Reports a full disk early. Otherwise each component would later report it as an error of its
   * own.
   */
  static void requireFree(Path path, long usableBytes) throws SetupException {
    if (usableBytes < MIN_FREE_BYTES) {
      throw new SetupException(
          "the disk of data directory "
              + path
              + " is full: "
              + (usableBytes >> 10)
              + " KiB are free, and a start needs "
              + (MIN_FREE_BYTES >> 10)
              + " KiB; enlarge it, or move away what isn't Sandrift's");
    }
  }

  private static FileChannel lock(Path path) throws IOException, SetupException {
    Path file = path.resolve("lock");
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    @Nullable FileLock held;
    try {
      held = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      held = null; // by this very process
    }
    if (held == null) {
      String holder = Files.readString(file, StandardCharsets.US_ASCII).strip();
      channel.close();
      throw new SetupException(
          "data directory "
              + path
              + " is in use by another server"
              + (holder.isEmpty() ? "" : ", process " + holder)
              + "; stop that one, or choose another data-dir");
    }
    channel.truncate(0);
    channel.write(
        ByteBuffer.wrap(
            Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)));
    return channel;
  }

  /** Writes the file atomically, so that a crash leaves either no identity or all of it. */
  private static void create(Path file, String wantedId, UUID dataId) throws IOException {
    String id = wantedId.isEmpty() ? "server-" + dataId.toString().substring(0, 8) : wantedId;
    String identity =
        Json.MAPPER
            .createObjectNode()
            .put("format", FORMAT)
            .put("id", new ServerId(id).value())
            .put("dataId", dataId.toString())
            .toString();
    DurableFiles.replace(file, identity.getBytes(StandardCharsets.UTF_8));
  }

  private static void closeQuietly(FileChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // The lock ends with the process at the latest.
    }
  }
}
