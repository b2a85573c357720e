package io.sandrift.deploy.images.export;

import io.sandrift.deploy.images.Chunk;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the checksummed fields of an export file. After a wrong checksum, it can correct a single
 * flipped bit, or skip to the next intact record.
 */
final class RecordInput {

  /** The input has ended within a field. */
  static final class Truncated extends IOException {
    private static final long serialVersionUID = 1;

    Truncated(long length) {
      super("the export is truncated: it breaks off after " + length + " bytes");
    }
  }

  private static final int CHECKSUM_BYTES = Integer.BYTES;
  private static final int SUMMED_HEAD_BYTES = ExportFormat.HEAD_BYTES + CHECKSUM_BYTES;
  private static final int LONGEST_RECORD =
      SUMMED_HEAD_BYTES + Chunk.MAX_DATA_BYTES + CHECKSUM_BYTES;

  /**
   * The longest field in which a flipped bit is corrected. The longer a field is, the likelier it
   * is that other damage looks like one flipped bit: one in 500,000 at this length.
   */
  private static final int CORRECTED_BYTES = 1024;

  private final BufferedInputStream in;
  private long position;
  private int sum;

  RecordInput(InputStream in) {
    this.in = new BufferedInputStream(in);
  }

  long position() {
    return position;
  }

  boolean isAtEnd() throws IOException {
    return peek(1).length == 0;
  }

  /** The next bytes, fewer at the end; they stay unread. */
  byte[] peek(int length) throws IOException {
    in.mark(length);
    byte[] bytes = in.readNBytes(length);
    in.reset();
    return bytes;
  }

  /**
   * Reads a field and its checksum. Later fields are checked against the stored checksum, even if
   * it is wrong.
   *
   * @param corrects whether to make up for a flipped bit where that is certain enough
   * @return null if the checksum is wrong
   */
  byte @Nullable [] read(int length, boolean corrects) throws IOException {
    byte[] field = new byte[length + CHECKSUM_BYTES];
    int got = in.readNBytes(field, 0, field.length);
    position += got;
    if (got < field.length) {
      throw new Truncated(position);
    }
    boolean isRight =
        isRight(sum, field, 0, length)
            || (corrects && (correctOneBit(field) || correctChecksum(field, length)));
    sum = ByteBuffer.wrap(field).getInt(length);
    return isRight ? Arrays.copyOf(field, length) : null;
  }

  private static boolean isRight(int before, byte[] bytes, int offset, int length) {
    return RunningChecksum.extend(before, bytes, offset, length)
        == ByteBuffer.wrap(bytes).getInt(offset + length);
  }

  private boolean correctOneBit(byte[] field) {
    for (int bit = 0; field.length <= CORRECTED_BYTES && bit < field.length * Byte.SIZE; bit++) {
      flip(field, bit);
      if (isRight(sum, field, 0, field.length - CHECKSUM_BYTES)) {
        return true;
      }
      flip(field, bit);
    }
    return false;
  }

  private static void flip(byte[] bytes, int bit) {
    bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
  }

  /**
   * If the next record header matches the checksum computed from these bytes, only the stored
   * checksum was damaged.
   */
  private boolean correctChecksum(byte[] field, int length) throws IOException {
    int computed = RunningChecksum.extend(sum, field, 0, length);
    byte[] next = peek(SUMMED_HEAD_BYTES);
    if (next.length < SUMMED_HEAD_BYTES || !isRight(computed, next, 0, ExportFormat.HEAD_BYTES)) {
      return false;
    }
    ByteBuffer.wrap(field).putInt(length, computed);
    return true;
  }

  /**
   * Skips to the next position that is certainly a record header. A volume can itself contain
   * exports, whose record headers also have correct checksums. But those lie within a payload, so a
   * chain of headers that is longer than any record cannot be theirs.
   *
   * @throws Truncated if there is none
   */
  void skipToNextRecord() throws IOException {
    int windowBytes = 4 * LONGEST_RECORD;
    while (true) {
      byte[] rest = peek(windowBytes);
      ByteBuffer window = ByteBuffer.allocate(CHECKSUM_BYTES + rest.length).putInt(sum).put(rest);
      boolean isLast = rest.length < windowBytes;
      int searched = isLast ? rest.length : LONGEST_RECORD;
      int at = 0;
      while (at < searched && !beginsChain(window, CHECKSUM_BYTES + at, isLast)) {
        at++;
      }
      in.skipNBytes(at);
      position += at;
      sum = window.getInt(at);
      if (at < searched) {
        return;
      }
      if (isLast) {
        throw new Truncated(position);
      }
    }
  }

  private static boolean beginsChain(ByteBuffer window, int first, boolean isLast) {
    int at = first;
    while (isHead(window, at)) {
      int kind = window.getInt(at);
      if (kind == ExportFormat.END) {
        return isLast && at + SUMMED_HEAD_BYTES == window.limit();
      }
      if (at - first > LONGEST_RECORD) {
        return true;
      }
      at +=
          SUMMED_HEAD_BYTES
              + (kind == ExportFormat.DATA ? lengthAt(window, at) + CHECKSUM_BYTES : 0);
    }
    return false;
  }

  private static boolean isHead(ByteBuffer window, int at) {
    if (at + SUMMED_HEAD_BYTES > window.limit()) {
      return false;
    }
    int kind = window.getInt(at);
    return kind >= ExportFormat.DATA
        && kind <= ExportFormat.LOST
        && (kind != ExportFormat.DATA || lengthAt(window, at) > 0)
        && isRight(
            window.getInt(at - CHECKSUM_BYTES),
            window.array(),
            window.arrayOffset() + at,
            ExportFormat.HEAD_BYTES);
  }

  /** The length of a payload; 0 if none can have it. */
  private static int lengthAt(ByteBuffer window, int head) {
    long length = window.getLong(head + Integer.BYTES + Long.BYTES);
    return length > 0 && length <= Chunk.MAX_DATA_BYTES ? (int) length : 0;
  }
}
