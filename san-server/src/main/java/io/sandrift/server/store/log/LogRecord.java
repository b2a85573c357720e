package io.sandrift.server.store.log;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of a write in a disk's write-ahead log. It gives the write's lineage (a volume with
 * its snapshots and clones), its view (which copy-on-write layers it addresses), its stripe unit
 * and its byte range. It names no slot, that is, no physical location, so slots may be freed and
 * reused before a replay.
 *
 * <pre>
 *   lineage (16)  unit (8)  offset (4)  length (4)  partition (4)  first grain (4)  grains (4)
 *   views (1), and for each from the root on:  branch (8)  from (8)  to (8)
 * </pre>
 *
 * <p>An <em>overwrite notice</em> has no data, and its length is stored negated. It says that a
 * change which bypassed the log has replaced this range of all earlier records. That change may be
 * only in the page cache, so the notice applies after a crash of the process, but not after a power
 * cut.
 *
 * @param offset in bytes within the stripe unit
 */
public record LogRecord(
    VolumeId lineage,
    View view,
    long unit,
    int offset,
    int length,
    Grains grains,
    boolean isNotice) {

  /** A write. */
  public LogRecord(VolumeId lineage, View view, long unit, int offset, int length, Grains grains) {
    this(lineage, view, unit, offset, length, grains, false);
  }

  public static LogRecord overwriteNotice(VolumeId lineage, long unit, int offset, int length) {
    return new LogRecord(lineage, View.PLAIN, unit, offset, length, Grains.NONE, true);
  }

  /** The write of a part of this one's data, between two indices in them. */
  LogRecord part(int from, int to) {
    return new LogRecord(lineage, view, unit, offset + from, to - from, grains);
  }

  int dataBytes() {
    return isNotice ? 0 : length;
  }

  /** The grains of a replica that a resync must compare because of this write. */
  public record Grains(int partition, int first, int count) {
    /** For a partition with one copy. */
    public static final Grains NONE = new Grains(0, 0, 0);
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
    out.putLong(unit).putInt(offset).putInt(isNotice ? -length : length);
    out.putInt(grains.partition).putInt(grains.first).putInt(grains.count);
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
    Grains grains = new Grains(in.getInt(), in.getInt(), in.getInt());
    View view = decodeView(in, Byte.toUnsignedInt(in.get()));
    return new LogRecord(lineage, view, unit, offset, Math.abs(length), grains, length < 0);
  }

  private static View decodeView(ByteBuffer in, int depth) {
    View parent = depth > 1 ? decodeView(in, depth - 1) : null;
    return new View(in.getLong(), in.getLong(), in.getLong(), parent);
  }
}
