package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.commons.io.input.ReversedLinesFileReader;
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

  /** The reader scans a damaged, overlong line anew with each block, so blocks are large. */
  private static final int READ_BLOCK_BYTES = 512 << 10;

  private final Path directory;
  private final AuditSeries series;
  private final long maxFileBytes;

  /** Entries that could not be written to the disk, the oldest first. Guarded by this. */
  private final Deque<JsonNode> unwritten = new ArrayDeque<>();

  /** The number of the newest entry; negative until it was read from the files. Guarded by this. */
  private long sequence = -1;

  AuditFiles(Path directory, AuditSeries series, long maxFileBytes) {
    this.directory = directory;
    this.series = series;
    this.maxFileBytes = maxFileBytes;
  }

  /**
   * Numbers an entry and writes it. Never throws, so that the admin requests that free a full disk
   * still work. Entries wait in memory until they can be written.
   */
  synchronized void record(JsonNode unnumbered) {
    // The number comes first, so that it survives a receiver that truncates long messages.
    ObjectNode entry = Json.MAPPER.createObjectNode().put("sequence", sequence() + 1);
    entry.put("series", series.toString()).setAll((ObjectNode) unnumbered);
    sequence++;
    if (unwritten.size() == MAX_UNWRITTEN) {
      unwritten.remove();
    }
    unwritten.add(entry);
    try {
      writeUnwritten();
    } catch (IOException e) {
      log.error("The audit log in {} can't be written ({}); the entry is: {}", directory, e, entry);
    }
  }

  private void writeUnwritten() throws IOException {
    while (!unwritten.isEmpty()) {
      append(unwritten.element().toString(), false);
      unwritten.remove();
    }
  }

  private long sequence() {
    if (sequence < 0) {
      sequence = 0;
      try {
        sequence = AuditJson.sequence(newest());
      } catch (IOException e) {
        log.warn(
            "The audit log in {} can't be read ({}); its numbers start again",
            directory,
            e.toString());
      }
    }
    return sequence;
  }

  /** The last entry that was written; a missing node if there is none. */
  private JsonNode newest() throws IOException {
    for (Path path : existingFiles()) {
      try (ReversedLinesFileReader reader = backwards(path)) {
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          JsonNode entry = AuditJson.parse(line);
          if (entry.isObject()) {
            return entry;
          }
        }
      } catch (ClosedByInterruptException e) {
        // An interrupt must not make the numbers start again, so it is put off.
        Thread.interrupted();
        try {
          return newest();
        } finally {
          Thread.currentThread().interrupt();
        }
      }
    }
    return Json.MAPPER.missingNode();
  }

  private static ReversedLinesFileReader backwards(Path path) throws IOException {
    return ReversedLinesFileReader.builder()
        .setPath(path)
        .setCharset(StandardCharsets.UTF_8)
        .setBufferSize(READ_BLOCK_BYTES)
        .get();
  }

  /**
   * Reads the entries that follow a position.
   *
   * @throws IOException also if the only such entries are in memory, and still can't be written
   */
  AuditBatch read(AuditPosition from, int maxEntries) throws IOException {
    try (AuditBatchReader reader = new AuditBatchReader(series)) {
      IOException writeFailure = null;
      long newest;
      synchronized (this) {
        try {
          writeUnwritten();
        } catch (IOException e) {
          writeFailure = e;
        }
        newest = sequence();
        for (Path path : existingFiles()) {
          reader.addOlder(path);
        }
      }
      // Just after a rotation, the newest file is empty.
      AuditBatch batch =
          reader.read(from, maxEntries, newest, (series.files - 1) * maxFileBytes / 2);
      if (!batch.entries().isEmpty()) {
        DurableFiles.syncDirectory(directory);
      } else if (writeFailure != null) {
        throw writeFailure;
      }
      return writeFailure == null ? batch : batch.withMoreToCome();
    }
  }

  /**
   * Durably appends entries of another server, except those that the files have. That server sends
   * entries again after a crash of this one, and after it was restored from an image.
   */
  synchronized void addCopies(List<JsonNode> entries) throws IOException {
    Set<String> fresh = new LinkedHashSet<>(entries.stream().map(JsonNode::toString).toList());
    JsonNode newest = newest();
    if (AuditJson.sequence(entries.get(0)) <= AuditJson.sequence(newest)
        && !AuditJson.at(entries.get(0)).isAfter(AuditJson.at(newest))) {
      for (Path path : existingFiles()) {
        try (ReversedLinesFileReader reader = backwards(path)) {
          for (String line = reader.readLine();
              line != null && !fresh.isEmpty();
              line = reader.readLine()) {
            fresh.remove(line);
          }
        }
      }
    }
    if (!fresh.isEmpty()) {
      append(String.join("\n", fresh), true);
      DurableFiles.syncDirectory(directory);
    }
  }

  /** Returns matching entries, including at least the newest ones up to the query's limit. */
  List<JsonNode> search(AuditQuery query) throws IOException {
    List<JsonNode> found = new ArrayList<>();
    List<ReversedLinesFileReader> readers = new ArrayList<>();
    try {
      // All files are opened at one moment, so that a rotation neither hides nor repeats entries.
      synchronized (this) {
        unwritten.stream().filter(query::matches).forEach(found::add);
        for (Path path : existingFiles()) {
          readers.add(backwards(path));
        }
      }
      scan(readers, query, found);
    } finally {
      for (ReversedLinesFileReader reader : readers) {
        reader.close();
      }
    }
    return found;
  }

  private static void scan(
      List<ReversedLinesFileReader> readers, AuditQuery query, List<JsonNode> found)
      throws IOException {
    int tooOld = 0;
    for (ReversedLinesFileReader reader : readers) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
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

  private void append(String lines, boolean isDurable) throws IOException {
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
      file.write(((isTorn ? "\n" : "") + lines + "\n").getBytes(StandardCharsets.UTF_8));
      if (isDurable) {
        file.getFD().sync();
      }
    }
  }

  static void createDirectory(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private void rotate() throws IOException {
    for (int number = series.files - 2; number >= 0; number--) {
      if (Files.exists(file(number))) {
        Files.move(file(number), file(number + 1), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** The newest comes first. */
  private List<Path> existingFiles() {
    return IntStream.range(0, series.files)
        .mapToObj(this::file)
        .filter(Files::isRegularFile)
        .toList();
  }

  private Path file(int number) {
    return directory.resolve(series.fileName + (number == 0 ? "" : "." + number) + ".jsonl");
  }
}
