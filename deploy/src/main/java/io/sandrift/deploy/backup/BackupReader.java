package io.sandrift.deploy.backup;

import io.sandrift.deploy.copy.Chunk;
import io.sandrift.deploy.copy.Source;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a backup. It gives no chunk whose checksum is wrong, and ends only where the backup does.
 */
public final class BackupReader implements Source {

  /**
   * Maximum wrong bytes in the magic for a file to count as a damaged backup rather than a raw
   * image.
   */
  private static final int TOLERATED_BYTES = 4;

  private record Head(int kind, long offset, long length) {}

  private final InputStream in;
  private final CRC32C sum = new CRC32C();
  private final BackupHeader header;
  private long position;
  private long recordPosition;

  /** Where in the volume the last chunk ended. */
  private long reached;

  /** Reads the header. The stream stays the caller's to close. */
  public BackupReader(InputStream in) throws IOException {
    this.in = in;
    this.header = readHeader();
  }

  /** Whether the stream begins like a backup; it is left where it was. */
  public static boolean recognizes(BufferedInputStream in) throws IOException {
    byte[] magic = BackupFormat.magic();
    in.mark(magic.length);
    byte[] first = in.readNBytes(magic.length);
    in.reset();
    return IntStream.range(0, first.length).filter(i -> first[i] == magic[i]).count()
        >= magic.length - TOLERATED_BYTES;
  }

  public BackupHeader header() {
    return header;
  }

  private BackupHeader readHeader() throws IOException {
    if (!Arrays.equals(summed(BackupFormat.MAGIC.length()), BackupFormat.magic())) {
      throw new IOException(
          "it doesn't begin as a backup does: it is damaged, compressed, or a raw image");
    }
    int version = ByteBuffer.wrap(summed(Integer.BYTES)).getInt();
    if (version != BackupFormat.VERSION) {
      throw new IOException(
          "the backup is of format "
              + Integer.toUnsignedString(version)
              + ", and this program reads "
              + BackupFormat.VERSION
              + ": it needs a newer Sandrift, or is damaged");
    }
    Head head = readHead();
    require(head.kind() == BackupFormat.HEADER, "is no header");
    return BackupHeader.decode(readPayload(head));
  }

  @Override
  public @Nullable Chunk next() throws IOException {
    Head head = readHead();
    boolean mayHaveGaps = header.base() != null;
    if (head.kind() == BackupFormat.END) {
      require(mayHaveGaps || reached == header.sizeBytes(), "ends it before the volume's end");
      require(in.read() < 0, "is its last, but more follows");
      return null;
    }
    require(
        head.kind() == BackupFormat.DATA || head.kind() == BackupFormat.ZERO,
        "is of an unknown kind");
    require(mayHaveGaps ? head.offset() >= reached : head.offset() == reached, "is out of order");
    require(
        head.length() > 0 && head.length() <= header.sizeBytes() - head.offset(),
        "is not within the volume");
    require((head.offset() | head.length()) % header.blockBytes() == 0, "is not of whole blocks");
    reached = head.offset() + head.length();
    return head.kind() == BackupFormat.ZERO
        ? Chunk.zeros(head.offset(), head.length())
        : Chunk.of(head.offset(), ByteBuffer.wrap(readPayload(head)));
  }

  private Head readHead() throws IOException {
    recordPosition = position;
    ByteBuffer head = ByteBuffer.wrap(checked(BackupFormat.HEAD_BYTES));
    return new Head(head.getInt(), head.getLong(), head.getLong());
  }

  private byte[] readPayload(Head head) throws IOException {
    require(head.length() >= 0 && head.length() <= Chunk.MAX_DATA_BYTES, "is too long");
    return checked((int) head.length());
  }

  private byte[] checked(int length) throws IOException {
    byte[] bytes = summed(length);
    require(
        ByteBuffer.wrap(read(Integer.BYTES)).getInt() == (int) sum.getValue(),
        "has a wrong checksum");
    return bytes;
  }

  private byte[] summed(int length) throws IOException {
    byte[] bytes = read(length);
    sum.update(bytes);
    return bytes;
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = new byte[length];
    int got = in.readNBytes(bytes, 0, length);
    position += got;
    if (got < length) {
      throw new IOException("the backup is truncated: it breaks off after " + position + " bytes");
    }
    return bytes;
  }

  private void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(
          "the backup is damaged: the record at byte " + recordPosition + " " + otherwise);
    }
  }
}
