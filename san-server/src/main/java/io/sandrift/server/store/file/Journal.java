package io.sandrift.server.store.file;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A small append-only file whose entries survive a crash of the process, but not a power cut. The
 * extent index uses it for layer records that it hasn't yet written to RocksDB. Used by one thread
 * at a time.
 *
 * <pre>
 * end (4)  its complement (4),  then up to the end:  length (4)  CRC32C (4)  content
 * </pre>
 */
public final class Journal implements Closeable {
  private static final int FILE_BYTES = 1 << 20;
  private static final int HEADER_BYTES = Long.BYTES;

  private final ExtentFile file;

  private int end;

  private Journal(ExtentFile file) throws IOException {
    this.file = file;
    // Takes all space now, so that a full disk refuses no entry.
    file.write(ByteBuffer.allocate(FILE_BYTES).putLong(0, pair(HEADER_BYTES, ~HEADER_BYTES)), 0);
    file.sync();

    this.end = HEADER_BYTES;
  }

  /** Makes an empty journal, in place of any that is there. */
  public static Journal create(FileLayer layer, Path path) throws IOException {
    ExtentFile file = layer.open(path);
    try {
      return new Journal(file);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * The entries that a process has left, oldest first.
   *
   * @throws IllegalArgumentException if the file is missing or damaged
   */
  public static List<ByteBuffer> read(FileLayer layer, Path path) throws IOException {
    require(layer.length(path) == FILE_BYTES, path, "is missing or has a wrong length");
    ByteBuffer bytes = ByteBuffer.allocate(FILE_BYTES);
    try (ExtentFile file = layer.open(path)) {
      file.read(bytes, 0);
    }
    int end = bytes.flip().getInt();
    require(
        bytes.getInt() == ~end && end >= HEADER_BYTES && end <= FILE_BYTES,
        path,
        "has a wrong header");
    List<ByteBuffer> entries = new ArrayList<>();
    for (int at = HEADER_BYTES; at < end; ) {
      int length = bytes.getInt(at);
      require(
          length > 0 && length <= end - at - HEADER_BYTES, path, "has an entry of a wrong length");
      byte[] content = new byte[length];
      bytes.get(at + HEADER_BYTES, content);
      require(bytes.getLong(at) == headerOf(content), path, "doesn't match its checksums");
      entries.add(ByteBuffer.wrap(content));
      at += HEADER_BYTES + length;
    }
    return entries;
  }

  public boolean hasSpaceFor(byte[] content) {
    return end + HEADER_BYTES + content.length <= FILE_BYTES;
  }

  /** A kill leaves all of the entry or none of it. */
  public void append(byte[] content) throws IOException {
    file.write(
        ByteBuffer.allocate(HEADER_BYTES + content.length)
            .putLong(headerOf(content))
            .put(content)
            .flip(),
        end);
    setEnd(end + HEADER_BYTES + content.length);
  }

  public void clear() throws IOException {
    setEnd(HEADER_BYTES);
  }

  /** Syncs first, so that a power cut brings back no entry that was cleared. */
  @Override
  public void close() throws IOException {
    try (file) {
      file.sync();
    }
  }

  private void setEnd(int newEnd) throws IOException {
    file.write(ByteBuffer.allocate(HEADER_BYTES).putLong(0, pair(newEnd, ~newEnd)), 0);
    end = newEnd;
  }

  private static long headerOf(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return pair(content.length, (int) crc.getValue());
  }

  private static long pair(int first, int second) {
    return (long) first << Integer.SIZE | Integer.toUnsignedLong(second);
  }

  private static void require(boolean condition, Path path, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(path + " " + otherwise);
    }
  }
}
