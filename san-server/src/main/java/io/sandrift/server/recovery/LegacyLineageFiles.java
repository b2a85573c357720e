package io.sandrift.server.recovery;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the files in which version 0.2.0 saved the catalog's state of each lineage (a
 * volume with its snapshots and clones). There is one for each lineage, {@code <id>.v1}, which is
 * replaced as a whole. Its lines are the CRC-32C of the rest, a {@link State}, the znode's version,
 * a fingerprint, and a {@link LineageCopy}.
 */
final class LegacyLineageFiles {
  private static final Logger log = LoggerFactory.getLogger(LegacyLineageFiles.class);
  private static final String SUFFIX = ".v1";

  private final Path directory;

  enum State {
    /** ZooKeeper had this when it was written. */
    AGREED,
    /** ZooKeeper was seen to lack changes of it. */
    DISPUTED,
    /** The lineage's last volume was deleted; there is no copy. */
    DELETED
  }

  /**
   * @param copy still encoded, since a start rarely needs it
   */
  record Kept(State state, int version, long fingerprint, String copy) {
    static final Kept DELETED = new Kept(State.DELETED, 0, 0, "");

    Kept disputed() {
      return new Kept(State.DISPUTED, version, fingerprint, copy);
    }
  }

  LegacyLineageFiles(Path directory) {
    this.directory = directory;
  }

  Path path(VolumeId id) {
    return directory.resolve(id + SUFFIX);
  }

  List<VolumeId> ids() throws IOException {
    List<VolumeId> ids = new ArrayList<>();
    if (!Files.exists(directory)) {
      return ids;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (String name :
          files
              .map(file -> file.getFileName().toString())
              .filter(each -> each.endsWith(SUFFIX))
              .toList()) {
        try {
          ids.add(VolumeId.parse(name.replace(SUFFIX, "")));
        } catch (IllegalArgumentException e) {
          log.debug("{} is no copy of a lineage", name);
        }
      }
    }
    return ids;
  }

  /** Empty if it is missing or damaged. */
  Optional<Kept> read(VolumeId id) throws IOException {
    if (!Files.exists(path(id))) {
      return Optional.empty();
    }
    String[] parts =
        new String(Files.readAllBytes(path(id)), StandardCharsets.UTF_8).split("\n", 2);
    if (parts.length < 2 || !parts[0].equals(checksum(parts[1]))) {
      log.warn("{} is damaged; it is replaced by what ZooKeeper has", path(id));
      return Optional.empty();
    }
    String[] lines = parts[1].split("\n", 4);
    return Optional.of(
        new Kept(
            State.valueOf(lines[0]),
            Integer.parseInt(lines[1]),
            Long.parseLong(lines[2]),
            lines[3]));
  }

  /** Durable when it returns. */
  void write(VolumeId id, Kept kept) throws IOException {
    String text =
        kept.state() + "\n" + kept.version() + "\n" + kept.fingerprint() + "\n" + kept.copy();
    Path temporary = Files.createDirectories(directory).resolve("next");
    DurableFiles.replace(
        path(id), temporary, (checksum(text) + "\n" + text).getBytes(StandardCharsets.UTF_8));
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(crc.getValue());
  }
}
