package io.sandrift.server.store.log;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where a logged write goes. It names no slot, so slots may be freed and reused before a replay.
 *
 * <pre>
 *   lineage (16)  unit (8)  offset (4)  length (4)  partition (4)  first piece (4)  pieces (4)
 *   views (1), and for each from the root on:  branch (8)  from (8)  to (8)
 * </pre>
 *
 * @param offset in bytes within the unit
 */
public record LogRecord(
    VolumeId lineage, View view, long unit, int offset, int length, Pieces pieces) {

  /** The pieces of a replica that a resync must compare because of this write. */
  public record Pieces(int partition, int first, int count) {
    /** For a partition with one copy. */
    public static final Pieces NONE = new Pieces(0, 0, 0);
  }

  public boolean overlaps(long otherUnit, int otherOffset, int otherLength) {
    return unit == otherUnit && offset < otherOffset + otherLength && otherOffset < offset + length;
  }

  int encodedBytes() {
    return 3 * Long.BYTES + 5 * Integer.BYTES + 1 + view.depth() * 3 * Long.BYTES;
  }

  void encode(ByteBuffer out) {
    out.putLong(lineage.value().getMostSignificantBits());
    out.putLong(lineage.value().getLeastSignificantBits());
    out.putLong(unit).putInt(offset).putInt(length);
    out.putInt(pieces.partition).putInt(pieces.first).putInt(pieces.count);
    encode(out.put((byte) view.depth()), view);
  }

  private static void encode(ByteBuffer out, @Nullable View view) {
    if (view != null) {
      encode(out, view.parent());
      out.putLong(view.branch()).putLong(view.from()).putLong(view.to());
    }
  }

  static LogRecord decode(ByteBuffer in) {
    VolumeId lineage = new VolumeId(new UUID(in.getLong(), in.getLong()));
    long unit = in.getLong();
    int offset = in.getInt();
    int length = in.getInt();
    Pieces pieces = new Pieces(in.getInt(), in.getInt(), in.getInt());
    View view = decodeView(in, Byte.toUnsignedInt(in.get()));
    return new LogRecord(lineage, view, unit, offset, length, pieces);
  }

  private static View decodeView(ByteBuffer in, int depth) {
    View parent = depth > 1 ? decodeView(in, depth - 1) : null;
    return new View(in.getLong(), in.getLong(), in.getLong(), parent);
  }
}
