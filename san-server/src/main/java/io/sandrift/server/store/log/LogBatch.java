package io.sandrift.server.store.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A batch of write log entries, which one disk write puts into the ring. It begins on a new page,
 * so that a torn batch harms no earlier one. Used by one thread at a time.
 *
 * <pre>
 *   checksum of the rest (4)  length (4)  salt (8)  position (8),  then any of these:
 *     number (8)  {@link LogRecord}  data      a write
 *     negated number (8)                       the revocation of that write
 * </pre>
 *
 * <p>The checksum is a CRC32C xor a CRC32, since hosts' data may contain their own CRC32C. A log of
 * version 0.5 or 0.6 has only the CRC32C.
 *
 * <p>The first entry holds the {@link #checksumOfPage} of the page that followed the batch when it
 * was written. It has the form of a revocation of a write that doesn't exist, so that version 0.5
 * ignores it.
 */
final class LogBatch {
  static final int MAX_BYTES = 512 << 10;

  /** No page has it, since their checksums are odd. */
  static final int CHECKSUM_OF_NO_PAGE = 2;

  private static final int LENGTH = 4;
  private static final int SALT = 8;
  private static final int POSITION = 16;
  private static final int CONTENT = 24;
  private static final int ENTRIES = CONTENT + Long.BYTES;
  private static final int NEXT_CHECKSUM_MARK = 0xc000_0000;
  private static final int SECTOR_BYTES = 512;

  /** Writes leave this much for revocations, so that those can't starve. */
  private static final int REVOCATION_BYTES = 32 << 10;

  interface WriteReader {
    void read(long number, LogRecord record, ByteBuffer data) throws IOException;
  }

  private final ByteBuffer bytes = LogHeader.aligned(MAX_BYTES).position(ENTRIES);

  /** What a write takes of the ring if it has a batch to itself. */
  static int maxBytesOf(LogRecord record) {
    return LogHeader.inPages(ENTRIES + Long.BYTES + record.encodedBytes() + record.dataBytes());
  }

  int length() {
    return bytes.position();
  }

  /** Returns false if it doesn't fit. */
  boolean addWrite(long number, LogRecord record, ByteBuffer data) {
    if (maxBytesOf(record) + REVOCATION_BYTES > bytes.remaining()) {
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
    bytes.clear().position(ENTRIES);
  }

  /**
   * Stands for what a page of the ring holds. It covers only the first sector, which a write
   * changes whole or not at all. It is odd.
   */
  static int checksumOfPage(ByteBuffer pages, int page) {
    CRC32C crc = new CRC32C();
    crc.update(pages.slice(page * LogHeader.PAGE_BYTES, SECTOR_BYTES));
    return (int) crc.getValue() | 1;
  }

  /**
   * Completes the batch for a position, and returns its pages.
   *
   * @param pageChecksums the checksum of each page of the ring
   */
  ByteBuffer seal(LogHeader header, long position, int[] pageChecksums) {
    bytes.putInt(LENGTH, length()).putLong(SALT, header.salt()).putLong(POSITION, position);
    bytes.putInt(CONTENT, NEXT_CHECKSUM_MARK);
    bytes.putInt(
        CONTENT + Integer.BYTES, pageChecksums[header.pageOf(header.after(position, length()))]);
    bytes.putInt(0, crc(header));
    return bytes.slice(0, LogHeader.inPages(length()));
  }

  /** Gives this batch's pages their checksums, which are unknown unless it was written. */
  void notePages(LogHeader header, long position, int[] pageChecksums, boolean isWritten) {
    int stored = LogHeader.inPages(length());
    int first = header.pageOf(position);
    for (int i = 0;
        i < Math.min(stored / LogHeader.PAGE_BYTES, pageChecksums.length - first);
        i++) {
      pageChecksums[first + i] = isWritten ? checksumOfPage(bytes, i) : 0;
    }
  }

  /** Reads what is at a position: all of a batch of this lap, or else one sector. */
  void read(ReadAhead file, LogHeader header, long position) throws IOException {
    file.read(bytes.clear().limit(SECTOR_BYTES), header.offsetOf(position));
    if (begins(header, position)) {
      int length = bytes.getInt(LENGTH);
      if (length > SECTOR_BYTES) {
        file.read(bytes.limit(length), header.offsetOf(position) + SECTOR_BYTES);
      }
      bytes.position(length);
    }
  }

  /** Whether what was read is a batch of this lap, whole or not. */
  boolean begins(LogHeader header, long position) {
    int length = bytes.getInt(LENGTH);
    return bytes.getLong(SALT) == header.salt()
        && bytes.getLong(POSITION) == position
        && length >= CONTENT
        && length <= MAX_BYTES;
  }

  boolean isIntact(LogHeader header, long position) {
    return begins(header, position) && bytes.getInt(0) == crc(header);
  }

  /** Whether what was read has that checksum, or the checksum is unknown. */
  boolean hasChecksum(int sum) {
    return sum == 0 || sum == checksumOfPage(bytes, 0);
  }

  /** The checksum of the page behind the batch that was read; 0 if it is unknown. */
  int nextChecksum() {
    return bytes.getInt(CONTENT) == NEXT_CHECKSUM_MARK ? bytes.getInt(CONTENT + Integer.BYTES) : 0;
  }

  void forEach(WriteReader writes, LongConsumer revocations) throws IOException {
    ByteBuffer in = bytes.slice(CONTENT, length() - CONTENT);
    while (in.hasRemaining()) {
      long number = in.getLong();
      if (number < 0) {
        revocations.accept(-number);
      } else {
        LogRecord record = LogRecord.decode(in);
        writes.read(number, record, in.slice(in.position(), record.dataBytes()));
        in.position(in.position() + record.dataBytes());
      }
    }
  }

  private int crc(LogHeader header) {
    CRC32C castagnoli = new CRC32C();
    castagnoli.update(bytes.slice(LENGTH, length() - LENGTH));
    CRC32 ieee = new CRC32();
    if (!header.isOfOldFormat()) {
      ieee.update(bytes.slice(LENGTH, length() - LENGTH));
    }
    return (int) (castagnoli.getValue() ^ ieee.getValue());
  }
}
