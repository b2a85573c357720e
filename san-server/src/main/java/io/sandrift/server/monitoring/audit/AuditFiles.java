package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and searches one series of rotated audit log files, which hold one JSON object per line:
 * {@code NAME.jsonl}, then {@code NAME.1.jsonl} and so on. Safe for all threads; a search doesn't
 * hold up writers.
 */
final class AuditFiles {
  private static final Logger log = LoggerFactory.getLogger(AuditFiles.class);
  private static final int MAX_UNWRITTEN = 1000;

  /**
   * Entries are in order of time, except after clock changes and for events that were learned late.
   */
  private static final int MAX_OUT_OF_ORDER = 1000;

  private final Path directory;
  private final String name;
  private final int files;
  private final long maxFileBytes;

  /** Entries that could not be written to the disk, the oldest first. Guarded by this. */
  private final Deque<JsonNode> unwritten = new ArrayDeque<>();

  AuditFiles(Path directory, String name, int files, long maxFileBytes) {
    this.directory = directory;
    this.name = name;
    this.files = files;
    this.maxFileBytes = maxFileBytes;
  }

  /**
   * Never throws, so that the admin requests that free a full disk still work. Entries wait in
   * memory until they can be written.
   */
  synchronized void record(JsonNode entry) {
    if (unwritten.size() == MAX_UNWRITTEN) {
      unwritten.remove();
    }
    unwritten.add(entry);
    try {
      while (!unwritten.isEmpty()) {
        append(unwritten.element());
        unwritten.remove();
      }
    } catch (IOException e) {
      log.error("The audit log in {} can't be written ({}); the entry is: {}", directory, e, entry);
    }
  }

  /** Returns matching entries, including at least the newest ones up to the query's limit. */
  List<JsonNode> search(AuditQuery query) throws IOException {
    List<JsonNode> found = new ArrayList<>();
    List<ReverseLineReader> readers = new ArrayList<>();
    try {
      // All files are opened at one moment, so that a rotation neither hides nor repeats entries.
      synchronized (this) {
        unwritten.stream().filter(query::matches).forEach(found::add);
        for (int number = 0; number < files; number++) {
          if (Files.isRegularFile(file(number))) {
            readers.add(new ReverseLineReader(file(number)));
          }
        }
      }
      scan(readers, query, found);
    } finally {
      for (ReverseLineReader reader : readers) {
        reader.close();
      }
    }
    return found;
  }

  private static void scan(List<ReverseLineReader> readers, AuditQuery query, List<JsonNode> found)
      throws IOException {
    int tooOld = 0;
    for (ReverseLineReader reader : readers) {
      for (String line = reader.next(); line != null; line = reader.next()) {
        if (found.size() >= query.limit() || tooOld > MAX_OUT_OF_ORDER) {
          return;
        }
        if (query.mayMatch(line)) {
          JsonNode entry = AuditJson.parse(line);
          if (query.matches(entry)) {
            found.add(entry);
          } else if (entry.has("at") && AuditJson.at(entry).isBefore(query.since())) {
            tooOld++;
          }
        }
      }
    }
  }

  private void append(JsonNode entry) throws IOException {
    Path path = file(0);
    if (Files.exists(path) && Files.size(path) >= maxFileBytes) {
      rotate();
    }
    if (!Files.exists(path)) {
      createDirectory(directory);
      Files.createFile(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(Math.max(0, file.length() - 1));
      // A crash or a full disk may have left half a line.
      boolean isTorn = file.length() > 0 && file.read() != '\n';
      file.write(((isTorn ? "\n" : "") + entry + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  static void createDirectory(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private void rotate() throws IOException {
    for (int number = files - 2; number >= 0; number--) {
      if (Files.exists(file(number))) {
        Files.move(file(number), file(number + 1), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Path file(int number) {
    return directory.resolve(name + (number == 0 ? "" : "." + number) + ".jsonl");
  }
}
