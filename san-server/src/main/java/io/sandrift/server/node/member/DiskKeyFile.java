package io.sandrift.server.node.member;

import io.sandrift.load.json.Json;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A machine's copy of the {@link DiskKeys}. The file has a key on each line, and the record of a
 * rotation as a last line of JSON, so that one write changes both. Release 0.7 skips that line.
 */
record DiskKeyFile(ClusterDirectory directory) {
  private static final int FORMAT = 1;

  boolean exists() {
    return Files.exists(path());
  }

  DiskKeys read() throws IOException {
    List<String> lines = lines(path());
    return new DiskKeys(
        lines, Set.of(), lines.isEmpty() ? null : rotationIn(lines.get(lines.size() - 1)));
  }

  private static @Nullable DiskKeyRotation rotationIn(String line) {
    try {
      return line.startsWith("{")
          ? Json.readStored(line.getBytes(StandardCharsets.US_ASCII), FORMAT, DiskKeyRotation.class)
          : null;
    } catch (IOException damaged) {
      // The keys must stay readable, and ZooKeeper has the record too.
      return null;
    }
  }

  void write(DiskKeys keys) throws IOException {
    List<String> lines = new ArrayList<>(keys.keys());
    if (keys.rotation() != null) {
      lines.add(new String(Json.stored(FORMAT, keys.rotation()), StandardCharsets.US_ASCII));
    }
    directory.write(path(), String.join("\n", lines) + "\n");
  }

  /** Notes that the administrator has a copy of these keys. */
  void noteSaved(List<String> keys) throws IOException {
    directory.write(
        savedMark(),
        keys.stream()
            .map(key -> DiskKeyRotation.fingerprint(key) + "\n")
            .collect(Collectors.joining()));
  }

  boolean wasEverSaved() {
    return !Files.notExists(savedMark());
  }

  boolean wasSaved(String fingerprint) throws IOException {
    return lines(savedMark()).contains(fingerprint);
  }

  private static List<String> lines(Path file) throws IOException {
    // Root reads this in the server's directory, and shares what it finds.
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return new String(in.readNBytes(JoinMessages.MAX_BYTES), StandardCharsets.US_ASCII)
          .lines()
          .toList();
    }
  }

  private Path path() {
    return directory.path().resolve("disk-keys");
  }

  private Path savedMark() {
    return directory.path().resolve("disk-keys.saved");
  }
}
