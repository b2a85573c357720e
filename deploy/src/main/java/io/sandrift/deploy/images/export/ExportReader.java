package io.sandrift.deploy.images.export;

import io.sandrift.deploy.images.Chunk;
import io.sandrift.deploy.images.DamagedRanges;
import io.sandrift.deploy.images.Source;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an export file as chunks. It never returns data with a wrong checksum. A damaged or
 * truncated export fails, unless damage is to be skipped.
 */
public final class ExportReader implements Source {

  /**
   * Maximum wrong bytes in the magic for a file to count as a damaged export rather than a raw
   * image.
   */
  private static final int TOLERATED_BYTES = 4;

  /** The length of the magic and the format version. */
  private static final int PREFIX_BYTES = ExportFormat.MAGIC.length() + Integer.BYTES;

  private record Head(int kind, long offset, long length) {
    static Head of(ByteBuffer bytes) {
      return new Head(bytes.getInt(), bytes.getLong(), bytes.getLong());
    }
  }

  private final RecordInput in;
  private final DamagedRanges damage;
  private final ExportHeader header;
  private long recordPosition;

  /** Where in the volume the last chunk ended. */
  private long reached;

  /** Read already; it follows the records that were lost. */
  private @Nullable Head afterGap;

  /** Reads the header. The stream stays the caller's to close. */
  public ExportReader(InputStream in, DamagedRanges damage) throws IOException {
    this.in = new RecordInput(in);
    this.damage = damage;
    this.header = readHeader();
  }

  /** Whether the stream begins like an export; it is left where it was. */
  public static boolean recognizes(BufferedInputStream in) throws IOException {
    in.mark(PREFIX_BYTES);
    byte[] first = in.readNBytes(PREFIX_BYTES);
    in.reset();
    return wrongBytesInMagic(first) + Math.max(0, ExportFormat.MAGIC.length() - first.length)
        <= TOLERATED_BYTES;
  }

  private static long wrongBytesInMagic(byte[] first) {
    byte[] magic = ExportFormat.magic();
    return IntStream.range(0, Math.min(first.length, magic.length))
        .filter(i -> first[i] != magic[i])
        .count();
  }

  public ExportHeader header() {
    return header;
  }

  private ExportHeader readHeader() throws IOException {
    byte[] prefix = in.peek(PREFIX_BYTES);
    if (wrongBytesInMagic(prefix) > TOLERATED_BYTES) {
      throw new IOException("it doesn't begin as an export does: it is damaged, or a raw image");
    }
    byte[] first = in.read(PREFIX_BYTES + ExportFormat.HEAD_BYTES, damage.isSkipped());
    ByteBuffer fields = ByteBuffer.wrap(first == null ? prefix : first);
    requireKnownFormat(fields.getInt(ExportFormat.MAGIC.length()));
    if (first == null) {
      throw damagedHeader();
    }
    recordPosition = PREFIX_BYTES;
    Head head = Head.of(fields.position(PREFIX_BYTES));
    require(wrongBytesInMagic(first) == 0 && head.kind() == ExportFormat.HEADER, "is no header");
    byte[] payload = readPayload(head);
    if (payload == null) {
      throw damagedHeader();
    }
    return ExportHeader.decode(payload);
  }

  private static void requireKnownFormat(int version) throws IOException {
    if (version != ExportFormat.VERSION && version != ExportFormat.VERSION_WITH_LOST) {
      throw new IOException(
          "the export is of format %s, and this program reads up to %d: it needs a newer Sandrift, or is damaged (--skip-damaged corrects one flipped bit)"
              .formatted(Integer.toUnsignedString(version), ExportFormat.VERSION_WITH_LOST));
    }
  }

  private IOException damagedHeader() throws IOException {
    String cause = "the export is damaged: its header has a wrong checksum";
    damage.found(cause);
    return new IOException(cause + ", and more than one bit of it is wrong; use another copy");
  }

  @Override
  public @Nullable Chunk next() throws IOException {
    Head head = afterGap;
    afterGap = null;
    try {
      return head == null ? readRecord() : chunkOf(head);
    } catch (RecordInput.Truncated e) {
      return lostUntil(endOfVolume(), String.valueOf(e.getMessage()));
    }
  }

  private @Nullable Chunk readRecord() throws IOException {
    Head head = readHead();
    if (head != null) {
      return chunkOf(head);
    }
    String cause = damaged("has a wrong checksum, after byte " + reached + " of the volume");
    damage.found(cause);
    while (head == null) {
      in.skipToNextRecord();
      head = readHead();
    }
    return lostUntil(head.kind() == ExportFormat.END ? endOfVolume() : head, cause);
  }

  /** Stands for the last record, when that is known or lost. */
  private Head endOfVolume() {
    return new Head(ExportFormat.END, header.sizeBytes(), 0);
  }

  /**
   * Continues at a record that follows unreadable records, and reports the range in between as
   * lost.
   */
  private @Nullable Chunk lostUntil(Head next, String cause) throws IOException {
    require(next.offset() >= reached && next.offset() <= header.sizeBytes(), "is out of order");
    Chunk gap = Chunk.lost(reached, next.offset() - reached);
    damage.lost(gap.offset(), gap.length(), cause);
    reached = gap.end();
    afterGap = next;
    // An increment's gap may be mostly unchanged, and zeros would destroy what the base has there.
    return gap.length() > 0 && header.base() == null ? gap : next();
  }

  private @Nullable Chunk chunkOf(Head head) throws IOException {
    boolean mayHaveGaps = header.base() != null;
    if (head.kind() == ExportFormat.END) {
      require(mayHaveGaps || reached == header.sizeBytes(), "ends it before the volume's end");
      require(in.isAtEnd(), "is its last, but more follows");
      return null;
    }
    require(
        head.kind() == ExportFormat.DATA
            || head.kind() == ExportFormat.ZERO
            || head.kind() == ExportFormat.LOST,
        "is of an unknown kind");
    require(mayHaveGaps ? head.offset() >= reached : head.offset() == reached, "is out of order");
    require(
        head.length() > 0 && head.length() <= header.sizeBytes() - head.offset(),
        "is not within the volume");
    require((head.offset() | head.length()) % header.blockBytes() == 0, "is not of whole blocks");
    Chunk chunk = contentOf(head);
    reached = chunk.end();
    return chunk;
  }

  private Chunk contentOf(Head head) throws IOException {
    if (head.kind() == ExportFormat.ZERO) {
      return Chunk.zeros(head.offset(), head.length());
    }
    byte[] payload = head.kind() == ExportFormat.DATA ? readPayload(head) : null;
    if (payload != null) {
      return Chunk.of(head.offset(), ByteBuffer.wrap(payload));
    }
    String range = DamagedRanges.bytes(head.offset(), head.length()) + " of the volume";
    damage.lost(
        head.offset(),
        head.length(),
        head.kind() == ExportFormat.LOST
            ? "the export lacks " + range + ", which were damaged when it was made"
            : damaged("has a wrong checksum, and holds " + range));
    return Chunk.lost(head.offset(), head.length());
  }

  private @Nullable Head readHead() throws IOException {
    recordPosition = in.position();
    byte[] bytes = in.read(ExportFormat.HEAD_BYTES, damage.isSkipped());
    return bytes == null ? null : Head.of(ByteBuffer.wrap(bytes));
  }

  private byte @Nullable [] readPayload(Head head) throws IOException {
    require(head.length() >= 0 && head.length() <= Chunk.MAX_DATA_BYTES, "is too long");
    return in.read((int) head.length(), damage.isSkipped());
  }

  private void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(damaged(otherwise));
    }
  }

  private String damaged(String how) {
    return "the export is damaged: the record at byte " + recordPosition + " " + how;
  }
}
