package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Reads the entries that follow a position from the files of one series. It sees the files as they
 * were when they were added, so it holds up neither writers nor a rotation. For one thread.
 */
final class AuditBatchReader implements AutoCloseable {
  /** A batch ends with the entry that reaches this size. */
  static final int BATCH_BYTES = 128 << 10;

  /** A longer line is damage. */
  private static final int MAX_LINE_BYTES = 512 << 10;

  private record Segment(FileInputStream file, long size) {}

  private final AuditSeries series;
  private final List<Segment> segments = new ArrayList<>();

  /** The index of the segment that is being read. */
  private int current;

  private long offset;
  private InputStream in = InputStream.nullInputStream();

  AuditBatchReader(AuditSeries series) {
    this.series = series;
  }

  /** Adds a file that precedes those added so far. */
  void addOlder(Path file) throws IOException {
    long size = Files.size(file);
    segments.add(0, new Segment(new FileInputStream(file.toFile()), size));
  }

  /**
   * Reads from the entry after the position, or from the oldest one if the files lack that entry.
   * The entries are synced first: otherwise a power cut could remove an entry that was sent, and
   * its number would be used again.
   *
   * @param newestSequence the number of the series' newest entry
   * @param nearRotationBytes see {@link AuditBatch#isNearRotation}
   */
  AuditBatch read(AuditPosition from, int maxEntries, long newestSequence, long nearRotationBytes)
      throws IOException {
    seekPast(from);
    long waitingBytes = unreadBytes();
    List<JsonNode> entries = new ArrayList<>();
    Set<Segment> used = new HashSet<>();
    AuditPosition to = from;
    long bytes = 0;
    while (entries.size() < maxEntries && bytes < BATCH_BYTES && unreadBytes() > 0) {
      if (offset == segments.get(current).size()) {
        seek(current + 1, 0);
      }
      long start = offset;
      byte[] line = nextLine();
      JsonNode entry = AuditJson.parse(new String(line, StandardCharsets.UTF_8));
      if (entry.isObject()) {
        entries.add(entry);
        used.add(segments.get(current));
        bytes += line.length;
        to = new AuditPosition(start, checksum(line), AuditJson.sequence(entry));
      }
    }
    for (Segment segment : used) {
      segment.file().getFD().sync();
    }
    boolean isLast = unreadBytes() == 0;
    long later = isLast ? 0 : Math.max(0, newestSequence - to.sequence());
    return new AuditBatch(
        series,
        from,
        to,
        entries,
        entries.size() + later,
        !entries.isEmpty() && waitingBytes >= nearRotationBytes,
        isLast);
  }

  private void seekPast(AuditPosition position) throws IOException {
    for (int index = 0; index < segments.size(); index++) {
      if (position.offset() >= 0 && position.offset() < segments.get(index).size()) {
        seek(index, position.offset());
        if (checksum(nextLine()) == position.checksum()) {
          return;
        }
      }
    }
    if (!segments.isEmpty()) {
      seek(0, 0);
    }
  }

  private void seek(int index, long position) throws IOException {
    current = index;
    offset = position;
    FileInputStream file = segments.get(index).file();
    file.getChannel().position(position);
    in = new BufferedInputStream(file);
  }

  private long unreadBytes() {
    return segments.stream().skip(current).mapToLong(Segment::size).sum() - offset;
  }

  /** Returns the line without its end; a line that is too long is cut off. */
  private byte[] nextLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    long size = segments.get(current).size();
    while (offset < size) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("a file of the audit log was truncated while it was read");
      }
      offset++;
      if (next == '\n') {
        break;
      }
      if (line.size() < MAX_LINE_BYTES) {
        line.write(next);
      }
    }
    return line.toByteArray();
  }

  private static long checksum(byte[] line) {
    CRC32C checksum = new CRC32C();
    checksum.update(line);
    return checksum.getValue();
  }

  @Override
  public void close() throws IOException {
    for (Segment segment : segments) {
      segment.file().close();
    }
  }
}
