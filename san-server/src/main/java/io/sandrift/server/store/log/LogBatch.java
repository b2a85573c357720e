package io.sandrift.server.store.log;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * What one access writes to the ring. It begins on a new page, so that a torn batch harms no
 * earlier one. Used by one thread at a time.
 *
 * <pre>
 *   CRC32C of the rest (4)  length (4)  salt (8)  position (8),  then any of these:
 *     number (8)  {@link LogRecord}  data      a write
 *     negated number (8)                       the revocation of that write
 * </pre>
 */
final class LogBatch {
  static final int MOST_BYTES = 512 << 10;
  private static final int LENGTH = 4;
  private static final int SALT = 8;
  private static final int POSITION = 16;
  private static final int CONTENT = 24;

  /** Writes leave this much for revocations, so that those can't starve. */
  private static final int REVOCATION_BYTES = 32 << 10;

  interface WriteReader {
    void read(long number, LogRecord record, ByteBuffer data) throws IOException;
  }

  private final ByteBuffer bytes = LogHeader.aligned(MOST_BYTES).position(CONTENT);

  /** What a write takes of the ring if it has a batch to itself. */
  static int mostBytesOf(LogRecord record) {
    return LogHeader.inPages(CONTENT + Long.BYTES + record.encodedBytes() + record.length());
  }

  int length() {
    return bytes.position();
  }

  /** Returns false if it doesn't fit. */
  boolean addWrite(long number, LogRecord record, ByteBuffer data) {
    if (mostBytesOf(record) + REVOCATION_BYTES > bytes.remaining()) {
      return false;
    }
    record.encode(bytes.putLong(number));
    bytes.put(data);
    return true;
  }

  /** Returns false if it doesn't fit. */
  boolean addRevocation(long number) {
    if (bytes.remaining() < Long.BYTES) {
      return false;
    }
    bytes.putLong(-number);
    return true;
  }

  void clear() {
    bytes.clear().position(CONTENT);
  }

  /** Returns false if it lacks space. */
  boolean write(ExtentFile file, LogHeader header, long position) throws IOException {
    bytes.putInt(LENGTH, length()).putLong(SALT, header.salt()).putLong(POSITION, position);
    bytes.putInt(0, crc());
    return LogHeader.writeDurably(
        file, bytes.slice(0, LogHeader.inPages(length())), header.offsetOf(position));
  }

  /** Returns whether a whole batch of this lap is at the position. */
  boolean read(ExtentFile file, LogHeader header, long position) throws IOException {
    file.read(bytes.clear().limit(CONTENT), header.offsetOf(position));
    int length = bytes.getInt(LENGTH);
    if (bytes.getLong(SALT) != header.salt()
        || bytes.getLong(POSITION) != position
        || length < CONTENT
        || length > MOST_BYTES) {
      return false;
    }
    file.read(bytes.limit(length), header.offsetOf(position) + CONTENT);
    return bytes.getInt(0) == crc();
  }

  void forEach(WriteReader writes, LongConsumer revocations) throws IOException {
    ByteBuffer in = bytes.slice(CONTENT, length() - CONTENT);
    while (in.hasRemaining()) {
      long number = in.getLong();
      if (number < 0) {
        revocations.accept(-number);
      } else {
        LogRecord record = LogRecord.decode(in);
        writes.read(number, record, in.slice(in.position(), record.length()));
        in.position(in.position() + record.length());
      }
    }
  }

  private int crc() {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(LENGTH, length() - LENGTH));
    return (int) crc.getValue();
  }
}
