package io.sandrift.deploy.images;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Records the progress of a volume import or export in a file, so that an interrupted copy can
 * resume. There is one file for each pair of source and destination, by default in the user's state
 * directory.
 */
public final class Checkpoint {

  private final Path file;
  private final String from;
  private final String to;
  private final long bytes;
  private final long stepBytes;

  private Checkpoint(Path file, String from, String to, long bytes, long stepBytes) {
    this.file = file;
    this.from = from;
    this.to = to;
    this.bytes = bytes;
    this.stepBytes = stepBytes;
  }

  /**
   * The checkpoint of a copy.
   *
   * @param directory where to keep it; null for the user's state directory
   * @param from the source's name and identity
   * @param to names the destination likewise
   * @param bytes how much is copied in all
   * @param stepBytes the amount of data between two updates of the file
   */
  public static Checkpoint of(
      @Nullable Path directory, String from, String to, long bytes, long stepBytes) {
    UUID pair = UUID.nameUUIDFromBytes((from + "\n" + to).getBytes(StandardCharsets.UTF_8));
    Path in = directory == null ? stateDirectory() : directory;
    return new Checkpoint(in.resolve("copy-" + pair + ".json"), from, to, bytes, stepBytes);
  }

  private static Path stateDirectory() {
    String state = System.getenv("XDG_STATE_HOME");
    Path base =
        state == null || state.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".local", "state")
            : Path.of(state);
    return base.resolve("sandrift");
  }

  /** How many bytes were copied durably by an earlier run; 0 if there was none of this copy. */
  public long done() {
    try {
      if (!Files.exists(file)) {
        return 0;
      }
      JsonNode node = Json.MAPPER.readTree(Files.readAllBytes(file));
      boolean isThis =
          node.path("from").asText().equals(from)
              && node.path("to").asText().equals(to)
              && node.path("bytes").asLong(-1) == bytes;
      return isThis ? Math.max(0, Math.min(bytes, node.path("done").asLong())) : 0;
    } catch (IOException e) {
      // Treat an unreadable checkpoint as missing: the copy starts from the beginning.
      return 0;
    }
  }

  long stepBytes() {
    return stepBytes;
  }

  /** Records the number of bytes copied durably. */
  void write(long done) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(
        next,
        Json.MAPPER
            .createObjectNode()
            .put("from", from)
            .put("to", to)
            .put("bytes", bytes)
            .put("done", done)
            .toString());
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
